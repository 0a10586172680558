package io.kvorum.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.kvorum.files.AtomicFile;
import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import io.kvorum.process.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The endpoints and addresses of a node whose pods differ from their stored statuses. */
class LocalPodsTest {
    private static final Service WEB = new ServiceBuilder()
            .withNewMetadata()
            .withNamespace("shop")
            .withName("web")
            .endMetadata()
            .withNewSpec()
            .addToSelector("app", "web")
            .addNewPort()
            .withPort(80)
            .withNewTargetPort("http")
            .endPort()
            .endSpec()
            .build();

    private final LocalPods pods = new LocalPods(List.of(IpFamily.IPV4));
    private final ActualEndpoints actual = new ActualEndpoints("node", pods);

    @TempDir
    Path directory;

    @BeforeEach
    void configure() {
        pods.setPodCidr(IpNetwork.parse("10.42.0.0/24"));
    }

    private static Pod pod(String name, String storedAddress) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName(name)
                .withUid(name)
                .addToLabels("app", "web")
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .addNewPort()
                .withName("http")
                .withContainerPort(8080)
                .endPort()
                .endContainer()
                .endSpec()
                .withStatus(status(storedAddress, true))
                .build();
    }

    private static PodStatus status(String address, boolean isReady) {
        return new PodStatusBuilder()
                .withPodIP(address)
                .addNewCondition()
                .withType("Ready")
                .withStatus(isReady ? "True" : "False")
                .endCondition()
                .build();
    }

    /** Returns the ready addresses for a stored slice that lists pod a at 10.42.0.5. */
    private List<String> ready(Service service, boolean isTerminating) {
        EndpointSlice stored = new EndpointSliceBuilder()
                .withNewMetadata()
                .addToLabels("endpointslice.kubernetes.io/managed-by", "endpointslice-controller.k8s.io")
                .endMetadata()
                .withAddressType("IPv4")
                .addNewEndpoint()
                .withAddresses("10.42.0.5")
                .withNodeName("node")
                .withNewConditions(!isTerminating, true, isTerminating)
                .withNewTargetRef()
                .withName("a")
                .withUid("a")
                .endTargetRef()
                .endEndpoint()
                .build();
        return actual.of(service, List.of(stored)).stream()
                .flatMap(slice -> slice.getEndpoints().stream())
                .filter(endpoint -> endpoint.getConditions().getReady())
                .map(endpoint -> endpoint.getAddresses().getFirst())
                .toList();
    }

    @Test
    void storedEndpointIsUsedAfterARestartButNotAfterAReboot() {
        assertThat(ready(WEB, false)).containsExactly("10.42.0.5");

        pods.markStartedWithoutPods();

        assertThat(ready(WEB, false)).isEmpty();
    }

    @Test
    void endpointFollowsTheActualAddressAndReadiness() {
        pods.update(pod("a", "10.42.0.5"), status("10.42.0.9", false));
        assertThat(ready(WEB, false)).isEmpty();
        assertThat(ready(
                        WEB.edit()
                                .editSpec()
                                .withPublishNotReadyAddresses()
                                .endSpec()
                                .build(),
                        false))
                .containsExactly("10.42.0.9");

        pods.update(pod("a", "10.42.0.5"), status("10.42.0.9", true));
        assertThat(ready(WEB, false)).containsExactly("10.42.0.9");
        assertThat(ready(WEB, true)).isEmpty();
    }

    @Test
    void unlistedPodServesItsOwnNamespaceIfItStartedBeforeTheReport() {
        pods.update(pod("b", null), status("10.42.0.9", true));

        assertThat(ready(WEB, true)).containsExactly("10.42.0.9");
        assertThat(actual.of(WEB, List.of()).getFirst().getPorts().getFirst().getPort())
                .isEqualTo(8080);
        assertThat(ready(
                        WEB.edit()
                                .editMetadata()
                                .withNamespace("other")
                                .endMetadata()
                                .build(),
                        true))
                .isEmpty();

        pods.markReported();
        pods.update(pod("c", null), status("10.42.0.10", true));
        assertThat(ready(WEB, true)).containsExactly("10.42.0.9");
    }

    @Test
    void addressIsStaleWhileItLeadsToNoPodOrToTheWrongOne() {
        pods.update(pod("outside", "192.0.2.1"), status(null, false));
        pods.update(pod("a", "10.42.0.5"), status(null, false));
        assertThat(pods.staleAddresses()).containsExactly("10.42.0.5");

        pods.update(pod("b", null), status("10.42.0.5", true));
        assertThat(pods.staleAddresses()).containsExactly("10.42.0.5");

        pods.update(pod("b", "10.42.0.5"), status("10.42.0.5", true));
        assertThat(pods.staleAddresses()).isEmpty();

        pods.remove("a");
        pods.remove("b");
        assertThat(pods.staleAddresses()).containsExactly("10.42.0.5");
    }

    /** Runs the installed plugin with a host-local that prints its input, and for which 10.42.0.7 is in use. */
    private String allocate(Pod pod) {
        var requests = new AddressRequests(directory.resolve("requests"), pods);
        new BridgeNetwork(directory, directory, 1450, requests).setUp(List.of("10.42.0.0/24"));
        AtomicFile.write(directory.resolve("host-local"), """
        #!/bin/sh
        echo "$(cat) ${CNI_ARGS##*;}"
        [ "${CNI_ARGS##*;}" != IP=10.42.0.7 ]
        """, "rwx------");
        pods.update(pod, status(null, false));
        List<String> words = List.of(
                "env",
                "CNI_COMMAND=ADD",
                "CNI_ARGS=A=1;K8S_POD_UID=" + pod.getMetadata().getUid() + ";any",
                directory.resolve(AddressRequests.PLUGIN).toString());
        return requests.during(pod, new Command(words, "{}", Duration.ofSeconds(30))::runOrThrow)
                .strip();
    }

    @Test
    void podGetsItsStoredAddressIfThatIsFree() {
        assertThat(allocate(pod("a", "10.42.0.5"))).isEqualTo("{} IP=10.42.0.5");
        assertThat(allocate(pod("b", "10.42.0.7"))).isEqualTo("{} any");
        assertThat(directory.resolve("requests")).isEmptyDirectory();
    }

    @Test
    void newPodAvoidsStoredAddressesUntilThePodsAreReported() {
        pods.update(pod("a", "10.42.0.254"), status(null, false));
        assertThat(allocate(pod("b", null))).isEqualTo("{} IP=10.42.0.253");

        pods.markReported();
        assertThat(allocate(pod("c", null))).isEqualTo("{} any");
    }

    @Test
    void podWithoutAStoredAddressIsUnknownUntilTheKubeletHasExaminedIt() throws InterruptedException {
        Pod pod = pod("a", null);
        assertThat(pods.awaitKnown(List.of(pod), Duration.ZERO)).isFalse();

        pods.update(pod, status("10.42.0.5", true));

        assertThat(pods.awaitKnown(List.of(pod), Duration.ZERO)).isTrue();
    }
}
