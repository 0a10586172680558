package io.kvorum.network.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UsableEndpointsTest {
    private final UsableEndpoints endpoints =
            new UsableEndpoints(new EndpointNodes("own", List.of()), Set.of("off"), Set.of("starting"));

    /** Each endpoint has its node's name as its address. */
    private static List<EndpointSlice> on(String nodes) {
        var slice = new EndpointSliceBuilder();
        Stream.of(nodes.split(" "))
                .forEach(node -> slice.addNewEndpoint()
                        .withNodeName(node)
                        .withAddresses(node)
                        .endEndpoint());
        return List.of(slice.build());
    }

    private String usable() {
        return endpoints.slices().stream()
                .flatMap(slice -> slice.getEndpoints().stream())
                .filter(endpoints::isUsable)
                .map(endpoint -> endpoint.getAddresses().getFirst())
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource({"off starting up,up", "off starting,starting"})
    void startingNodeIsUsedOnlyWithoutAnAlternative(String nodes, String expected) {
        endpoints.add(on(nodes));

        assertThat(usable()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"off starting up,starting up", "off,own"})
    void serverUsesItselfIfNoListedApiServerResponds(String nodes, String expected) {
        endpoints.addApiServers(on(nodes), Set.of(), Optional.of("own"));

        assertThat(usable()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"fd00::1,fd00::9,fd00::9", "fd00::1,FD00:0::1,fd00::1 up"})
    void serverUsesOnlyItselfWhileItIsListedWithItsPreviousAddress(String listed, String actual, String expected) {
        List<EndpointSlice> stored = on("own up");
        stored.getFirst().getEndpoints().getFirst().setAddresses(List.of(listed));

        endpoints.addApiServers(stored, Set.of(), Optional.of(actual));

        assertThat(usable()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"stopped up,up", "off stopped,stopped"})
    void aStoppedApiServerIsUsedOnlyWithoutAnAlternative(String nodes, String expected) {
        endpoints.addApiServers(on(nodes), Set.of("stopped"), Optional.empty());

        assertThat(usable()).isEqualTo(expected);
    }

    @Test
    void anEndpointThatTwoServicesShareIsAvoidedOnlyInTheOneWithAnAlternative() {
        List<EndpointSlice> first = on("starting up");
        var second = new EndpointSlice();
        second.setEndpoints(List.of(first.getFirst().getEndpoints().getFirst()));

        endpoints.add(first);
        endpoints.add(List.of(second));

        assertThat(usable()).isEqualTo("up starting");
    }
}
