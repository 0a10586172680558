package io.kvorum.network.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailFastTest {
    private static final Service PROXY = new ServiceBuilder()
            .withNewMetadata()
            .withNamespace("kube-system")
            .withName("proxy")
            .addToAnnotations("kvorum.io/fail-fast", "true")
            .endMetadata()
            .build();

    /** The third number of a pod's address is its node. */
    private static EndpointSlice slice(String service, String... pods) {
        var slice = new EndpointSliceBuilder()
                .withNewMetadata()
                .withNamespace("kube-system")
                .addToLabels("kubernetes.io/service-name", service)
                .endMetadata();
        for (String pod : pods) {
            slice.addNewEndpoint()
                    .withAddresses(pod)
                    .withNodeName("h" + pod.charAt("10.42.".length()))
                    .endEndpoint();
        }
        return slice.build();
    }

    private static FailFast withSilentH2(EndpointSlice... slices) {
        return FailFast.NONE.next(
                "h1",
                List.of(PROXY),
                List.of(slices),
                endpoint -> !endpoint.getNodeName().equals("h2"));
    }

    @Test
    void onlyLocalProxiesAndReplaceablePodsAreAffected() {
        FailFast rules = withSilentH2(
                slice("proxy", "10.42.1.2", "10.42.3.2"),
                slice("web", "10.42.1.5", "10.42.2.5"),
                slice("single", "10.42.2.6"));

        assertThat(rules).isEqualTo(new FailFast(List.of("10.42.1.2"), List.of("10.42.2.5")));
    }

    @Test
    void aPodThatAnotherServiceNeedsStaysReachable() {
        assertThat(withSilentH2(slice("all", "10.42.1.5", "10.42.2.5"), slice("primary", "10.42.2.5"))
                        .unreachable())
                .isEmpty();
    }

    @Test
    void anAddressThatLeftTheEndpointSlicesStaysUnreachable() {
        FailFast before = withSilentH2(slice("web", "10.42.1.5", "10.42.2.5"));

        FailFast after = before.next(
                "h1",
                List.of(PROXY),
                List.of(slice("web", "10.42.1.5")),
                endpoint -> !endpoint.getNodeName().equals("h2"));

        assertThat(after.unreachable()).containsExactly("10.42.2.5");
    }

    @Test
    void anUnreachableNodeCannotBlockAnotherPodByReportingItsAddress() {
        EndpointSlice forged = slice("agent", "10.42.1.6", "10.42.3.5");
        forged.getEndpoints().getLast().setNodeName("h2");

        assertThat(withSilentH2(forged, slice("web", "10.42.3.5")).unreachable())
                .isEmpty();
    }
}
