package io.kvorum.scheduler;

import static io.kvorum.scheduler.Sample.choose;
import static io.kvorum.scheduler.Sample.cluster;
import static io.kvorum.scheduler.Sample.node;
import static io.kvorum.scheduler.Sample.pod;
import static io.kvorum.scheduler.Sample.view;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.kvorum.scheduler.placement.DisruptionBudgets;
import io.kvorum.scheduler.placement.Placement;
import io.kvorum.scheduler.placement.Preemption;
import io.kvorum.scheduler.state.ClusterState;
import io.kvorum.scheduler.state.PodInfo;
import io.kvorum.scheduler.state.Resources;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PlacementTest {
    @Test
    void leastAllocatedNodeIsPreferred() {
        ClusterState cluster = cluster(view(node("a", "4", "8Gi"), pod("x", "3")), view(node("b", "4", "8Gi")));
        assertThat(choose(pod("p", "500m"), cluster)).isEqualTo(new Placement.On("b"));
    }

    @Test
    void unschedulablePodGetsUpstreamsMessage() {
        Node tainted = new NodeBuilder(node("c", "4", "8Gi"))
                .editSpec()
                .addNewTaint("NoSchedule", "node.kubernetes.io/not-ready", null, null)
                .endSpec()
                .build();
        ClusterState cluster = cluster(view(node("a", "1", "8Gi")), view(node("b", "1", "8Gi")), view(tainted));
        assertThat(choose(pod("p", "2"), cluster))
                .isInstanceOfSatisfying(
                        Placement.Nowhere.class,
                        nowhere -> assertThat(nowhere.message())
                                .isEqualTo(
                                        "0/3 nodes are available: 1 node(s) had untolerated taint(s), 2 Insufficient cpu."));
        assertThat(choose(pod("p", "2"), cluster()))
                .isInstanceOfSatisfying(
                        Placement.Nowhere.class,
                        nowhere -> assertThat(nowhere.message()).isEqualTo("no nodes available to schedule pods"));
    }

    @Test
    void initContainersCountOnlyIfLargerAndSidecarsAlwaysCount() {
        Pod pod = new PodBuilder(pod("p", "1"))
                .editSpec()
                .addNewInitContainer()
                .withName("init")
                .withNewResources()
                .withRequests(Map.of("cpu", new Quantity("3")))
                .endResources()
                .endInitContainer()
                .addNewInitContainer()
                .withName("sidecar")
                .withRestartPolicy("Always")
                .withNewResources()
                .withRequests(Map.of("cpu", new Quantity("500m")))
                .endResources()
                .endInitContainer()
                .withOverhead(Map.of("cpu", new Quantity("250m")))
                .endSpec()
                .build();
        assertThat(Resources.requestedBy(pod).of("cpu")).isEqualTo(3250);
    }

    @Test
    void nodeSelectorsAndTolerationsDecideWhereAPodMayGo() {
        Node special = new NodeBuilder(node("special", "4", "8Gi"))
                .editMetadata()
                .addToLabels("disk", "ssd")
                .endMetadata()
                .editSpec()
                .addNewTaint("NoSchedule", "dedicated", null, "db")
                .endSpec()
                .build();
        ClusterState cluster = cluster(view(node("a", "4", "8Gi")), view(special));
        Pod wishing = new PodBuilder(pod("p", "1"))
                .editSpec()
                .addToNodeSelector("disk", "ssd")
                .endSpec()
                .build();
        assertThat(choose(wishing, cluster)).isInstanceOf(Placement.Nowhere.class);
        Pod tolerant = new PodBuilder(wishing)
                .editSpec()
                .addNewToleration("NoSchedule", "dedicated", "Equal", null, "db")
                .endSpec()
                .build();
        assertThat(choose(tolerant, cluster)).isEqualTo(new Placement.On("special"));
    }

    @Test
    void podsWithAntiAffinityGetDifferentNodes() {
        Pod first = antiAffine("web");
        ClusterState cluster = cluster(view(node("a", "4", "8Gi"), first), view(node("b", "4", "8Gi")));
        assertThat(choose(antiAffine("web"), cluster)).isEqualTo(new Placement.On("b"));
        ClusterState full = cluster(view(node("a", "4", "8Gi"), first), view(node("b", "4", "8Gi"), antiAffine("web")));
        assertThat(choose(antiAffine("web"), full))
                .isInstanceOfSatisfying(
                        Placement.Nowhere.class,
                        nowhere -> assertThat(nowhere.reasons())
                                .containsExactly(Map.entry("node(s) didn't match pod anti-affinity rules", 2)));
    }

    @Test
    void podAvoidsTheAntiAffinityOfPlacedPods() {
        Pod alone = new PodBuilder(pod("alone", "100m"))
                .editSpec()
                .withNewAffinity()
                .withNewPodAntiAffinity()
                .addNewPreferredDuringSchedulingIgnoredDuringExecution()
                .withWeight(100)
                .withNewPodAffinityTerm()
                .withTopologyKey("kubernetes.io/hostname")
                .withNewLabelSelector()
                .endLabelSelector()
                .endPodAffinityTerm()
                .endPreferredDuringSchedulingIgnoredDuringExecution()
                .endPodAntiAffinity()
                .endAffinity()
                .endSpec()
                .build();
        ClusterState cluster =
                cluster(view(node("a", "4", "8Gi"), alone), view(node("b", "4", "8Gi"), pod("other", "1500m")));
        assertThat(choose(pod("p", "500m"), cluster)).isEqualTo(new Placement.On("b"));
    }

    @Test
    void spreadKeepsTheSkewWithinBounds() {
        Pod spread = new PodBuilder(pod("web", "100m"))
                .editSpec()
                .addNewTopologySpreadConstraint()
                .withMaxSkew(1)
                .withTopologyKey("kubernetes.io/hostname")
                .withWhenUnsatisfiable("DoNotSchedule")
                .withNewLabelSelector()
                .addToMatchLabels("app", "web")
                .endLabelSelector()
                .endTopologySpreadConstraint()
                .endSpec()
                .build();
        ClusterState cluster = cluster(
                view(node("a", "40", "80Gi"), pod("web", "1"), pod("web", "1")),
                view(node("b", "4", "8Gi"), pod("web", "1")));
        assertThat(choose(spread, cluster)).isEqualTo(new Placement.On("b"));
    }

    @Test
    void hostPortsAreExclusive() {
        Pod holder = withHostPort("one");
        ClusterState cluster = cluster(view(node("a", "4", "8Gi"), holder));
        assertThat(choose(withHostPort("two"), cluster)).isInstanceOf(Placement.Nowhere.class);
    }

    @Test
    void preemptsOnlyAsManyPodsAsNeeded() {
        Pod small = prioritized("small", "500m", 0);
        Pod large = prioritized("large", "2", 1);
        ClusterState cluster = cluster(view(node("a", "3", "8Gi"), small, large));
        PodInfo important = PodInfo.of(prioritized("important", "800m", 100));
        assertThat(choose(important.pod(), cluster)).isInstanceOf(Placement.Nowhere.class);
        assertThat(Sample.preempt(important, cluster, DisruptionBudgets.NONE))
                .hasValueSatisfying(choice -> assertThat(choice.victims())
                        .extracting(victim -> victim.pod().getMetadata().getName())
                        .containsExactly("small"));
        assertThat(Sample.preempt(PodInfo.of(prioritized("equal", "800m", 0)), cluster, DisruptionBudgets.NONE))
                .isEmpty();
    }

    @Test
    void podProtectedByABudgetIsPreemptedOnlyAsALastResort() {
        ClusterState cluster =
                cluster(view(node("a", "1", "8Gi"), pod("kept", "1")), view(node("b", "1", "8Gi"), pod("free", "1")));
        PodInfo important = PodInfo.of(prioritized("important", "800m", 100));
        assertThat(Sample.preempt(important, cluster, budget(Map.of("app", "kept"), 0)))
                .map(Preemption::node)
                .hasValue("b");
    }

    @Test
    void firstPreemptedPodConsumesTheDisruptionBudget() {
        Map<String, String> till = Map.of("app", "till");
        ClusterState cluster = cluster(
                view(node("a", "2", "8Gi"), labelled("till-1", till), labelled("till-2", till)),
                view(node("b", "2", "8Gi"), labelled("till-3", till), pod("free", "1")));
        PodInfo important = PodInfo.of(prioritized("important", "2", 100));

        assertThat(Sample.preempt(important, cluster, budget(till, 1)))
                .map(Preemption::node)
                .hasValue("b");
        assertThat(Sample.preempt(important, cluster, budget(till, 1)))
                .map(Preemption::broken)
                .hasValue(0L);
    }

    private static Pod labelled(String name, Map<String, String> labels) {
        return new PodBuilder(pod(name, "1"))
                .editMetadata()
                .withLabels(labels)
                .endMetadata()
                .build();
    }

    private static DisruptionBudgets budget(Map<String, String> labels, int allowed) {
        return new DisruptionBudgets(List.of(new PodDisruptionBudgetBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("budget")
                .endMetadata()
                .withNewSpec()
                .withNewSelector()
                .withMatchLabels(labels)
                .endSelector()
                .endSpec()
                .withNewStatus()
                .withDisruptionsAllowed(allowed)
                .endStatus()
                .build()));
    }

    @Test
    void capacityFreedByPreemptionIsNotGivenToALowerPriorityPod() {
        Pod nominated = new PodBuilder(prioritized("important", "1", 100))
                .withNewStatus()
                .withNominatedNodeName("a")
                .endStatus()
                .build();
        ClusterState promised = cluster(view(node("a", "1", "8Gi")));
        promised.put(PodInfo.of(nominated));
        assertThat(choose(pod("lesser", "500m"), promised)).isInstanceOf(Placement.Nowhere.class);
        assertThat(choose(nominated, promised)).isEqualTo(new Placement.On("a"));
    }

    private static Pod prioritized(String name, String cpu, int priority) {
        return new PodBuilder(pod(name, cpu))
                .editSpec()
                .withPriority(priority)
                .endSpec()
                .build();
    }

    private static Pod withHostPort(String name) {
        return new PodBuilder(pod(name, "100m"))
                .editSpec()
                .editFirstContainer()
                .addNewPort()
                .withContainerPort(80)
                .withHostPort(80)
                .endPort()
                .endContainer()
                .endSpec()
                .build();
    }

    private static Pod antiAffine(String name) {
        return new PodBuilder(pod(name, "100m"))
                .editSpec()
                .withNewAffinity()
                .withNewPodAntiAffinity()
                .addNewRequiredDuringSchedulingIgnoredDuringExecution()
                .withTopologyKey("kubernetes.io/hostname")
                .withNewLabelSelector()
                .addToMatchLabels("app", name)
                .endLabelSelector()
                .endRequiredDuringSchedulingIgnoredDuringExecution()
                .endPodAntiAffinity()
                .endAffinity()
                .endSpec()
                .build();
    }
}
