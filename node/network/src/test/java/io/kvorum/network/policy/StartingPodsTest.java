package io.kvorum.network.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.kvorum.model.IpFamily;
import io.kvorum.network.LocalPods;
import io.kvorum.network.policy.StartingPods.Starting;
import java.util.List;
import org.junit.jupiter.api.Test;

class StartingPodsTest {
    private final StartingPods starting = new StartingPods();

    private final LocalPods local = new LocalPods(List.of(IpFamily.IPV4));

    private static Pod pod(String uid, String phase, String address) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName(uid)
                .withUid(uid)
                .addToLabels("app", uid)
                .endMetadata()
                .withNewSpec()
                .withNodeName("node")
                .endSpec()
                .withNewStatus()
                .withPhase(phase)
                .withPodIP(address)
                .endStatus()
                .build();
    }

    private Starting add(Pod pod, String address) {
        return starting.add(
                pod.getMetadata().getUid(), PolicyPod.of(pod, address).orElseThrow(), true);
    }

    private List<String> addresses(Pod... listed) {
        return StartingPods.merge(IpFamily.IPV4, List.of(listed), starting.all(), local::find).stream()
                .map(PolicyPod::address)
                .toList();
    }

    @Test
    void adoptedPodIsIsolatedAtItsActualAddress() {
        Pod stored = pod("a", "Running", "10.42.0.5");

        local.update(stored, pod("a", "Running", "10.42.0.9").getStatus());

        assertThat(addresses(stored)).containsExactly("10.42.0.9");
    }

    @Test
    void storedAddressGrantsNothingAfterAReboot() {
        local.markStartedWithoutPods();

        assertThat(addresses(pod("a", "Running", "10.42.0.5"))).isEmpty();
    }

    @Test
    void nodeKnowsAPodAddressBeforeTheApiServerDoes() {
        Pod pod = pod("a", "Pending", null);
        assertThat(addresses(pod)).isEmpty();

        add(pod, "10.42.0.5");

        assertThat(addresses(pod)).containsExactly("10.42.0.5");
        assertThat(addresses()).as("not listed yet").containsExactly("10.42.0.5");
    }

    @Test
    void aNewSandboxAddressReplacesTheFirstAndIsAwaitedAgain() {
        Pod pod = pod("a", "Running", "10.42.0.5");
        Starting first = add(pod, "10.42.0.5");
        first.inForce().countDown();
        assertThat(add(pod, "10.42.0.5").inForce().getCount()).isZero();

        Starting second = add(pod, "10.42.0.6");

        assertThat(second.inForce().getCount()).isEqualTo(1);
        assertThat(addresses(pod)).containsExactly("10.42.0.6");
    }

    @Test
    void aTerminatedPodsAddressMayBeReused() {
        add(pod("a", "Running", "10.42.0.5"), "10.42.0.5");

        assertThat(addresses(pod("a", "Succeeded", "10.42.0.5"))).isEmpty();

        starting.forget("a");
        assertThat(starting.all()).isEmpty();
    }

    @Test
    void podIsAwaitedOnceAPolicySelectsIt() {
        Pod pod = pod("a", "Running", "10.42.0.5");
        starting.add("a", PolicyPod.of(pod, IpFamily.IPV4).orElseThrow(), false)
                .inForce()
                .countDown();

        assertThat(add(pod, "10.42.0.5").inForce().getCount()).isEqualTo(1);
    }

    /** Otherwise one pod's rules would apply to the other. */
    @Test
    void addressBelongsToThePodThatReceivedItLast() {
        Pod before = pod("a", "Running", "10.42.0.5");
        Pod now = pod("b", "Pending", null);

        add(now, "10.42.0.5");
        assertThat(holders(before, now)).as("the API is late").containsExactly("b 10.42.0.5");

        add(before, "10.42.0.6");
        assertThat(holders(before, now)).containsExactlyInAnyOrder("a 10.42.0.6", "b 10.42.0.5");

        add(before, "10.42.0.5");
        assertThat(holders(before, now)).containsExactly("a 10.42.0.5");
    }

    private List<String> holders(Pod... listed) {
        return StartingPods.merge(IpFamily.IPV4, List.of(listed), starting.all(), local::find).stream()
                .map(pod -> pod.labels().get("app") + " " + pod.address())
                .toList();
    }
}
