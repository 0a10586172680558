package io.kvorum.controllers.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.EndpointAddress;
import io.fabric8.kubernetes.api.model.EndpointAddressBuilder;
import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.EndpointsBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MirroredSlicesTest {
    @Test
    void annotationsAreCopiedAndDuplicateAddressesAreNot() {
        EndpointAddress address =
                new EndpointAddressBuilder().withIp("192.0.2.1").build();
        Endpoints endpoints = new EndpointsBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("db")
                .addToAnnotations("a", "b")
                .addToAnnotations(TriggerTimes.ANNOTATION, "2026-01-01T00:00:00Z")
                .endMetadata()
                .addNewSubset()
                .withAddresses(address, address)
                .endSubset()
                .build();

        List<EndpointSlice> slices = MirroredSlices.of(endpoints);

        assertThat(slices.getFirst().getMetadata().getAnnotations()).containsOnlyKeys("a");
        assertThat(slices.getFirst().getEndpoints()).hasSize(1);
        assertThat(MirroredSlices.leftOut(endpoints, slices)).isZero();
    }

    @Test
    void addressesAreSortedByFamilyAndPorts() {
        Endpoints endpoints = new EndpointsBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("db")
                .endMetadata()
                .addNewSubset()
                .addNewAddress()
                .withIp("192.0.2.1")
                .endAddress()
                .addNewAddress()
                .withIp("2001:db8::1")
                .endAddress()
                .addNewNotReadyAddress()
                .withIp("192.0.2.2")
                .endNotReadyAddress()
                .addNewPort()
                .withPort(5432)
                .endPort()
                .endSubset()
                .build();
        List<EndpointSlice> slices = MirroredSlices.of(endpoints);
        assertThat(slices).extracting(EndpointSlice::getAddressType).containsExactly("IPv4", "IPv6");
        assertThat(slices.getFirst().getPorts().getFirst().getPort()).isEqualTo(5432);
        assertThat(slices.getFirst().getEndpoints())
                .extracting(endpoint -> endpoint.getAddresses().getFirst() + " "
                        + endpoint.getConditions().getReady())
                .containsExactly("192.0.2.1 true", "192.0.2.2 false");
        assertThat(MirroredSlices.of(endpoints)).isEqualTo(slices);
    }

    @Test
    void atMostAThousandAddressesAreMirrored() {
        List<EndpointAddress> addresses = IntStream.range(0, 1003)
                .mapToObj(i -> new EndpointAddressBuilder()
                        .withIp("192.0." + i / 250 + "." + i % 250)
                        .build())
                .toList();
        Endpoints endpoints = new EndpointsBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("db")
                .endMetadata()
                .addNewSubset()
                .withAddresses(addresses)
                .addNewPort()
                .withPort(5432)
                .endPort()
                .endSubset()
                .build();

        List<EndpointSlice> slices = MirroredSlices.of(endpoints);

        assertThat(slices)
                .singleElement()
                .satisfies(slice -> assertThat(slice.getEndpoints()).hasSize(1000));
        assertThat(MirroredSlices.leftOut(endpoints, slices)).isEqualTo(3);
    }
}
