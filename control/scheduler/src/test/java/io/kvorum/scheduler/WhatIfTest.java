package io.kvorum.scheduler;

import static io.kvorum.scheduler.Sample.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.EphemeralVolumeSource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimVolumeSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraintBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.scheduler.placement.Placement;
import io.kvorum.scheduler.placement.WhatIf;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class WhatIfTest {
    private static final String HOST = "kubernetes.io/hostname";

    private final List<HasMetadata> objects =
            new ArrayList<>(List.of(node("a", "2", "4Gi"), node("b", "2", "4Gi"), node("c", "2", "4Gi")));

    @Test
    void eachChangeCountsOnlyWithinItsScope() {
        Pod lost = on("a", "lost", "1500m");
        Pod other = on("b", "other", "1");
        WhatIf cluster = WhatIf.of(objects);
        WhatIf.Replacement first = cluster.replacementOf(lost);
        WhatIf.Replacement second = cluster.replacementOf(lost);
        Supplier<List<String>> nodes = () -> cluster.nodesFor(second, _ -> true, 9);

        cluster.withFailed("a", List.of(lost), () -> {
            assertThat(cluster.without(List.of(lost, other), nodes)).containsExactly("b", "c");
            assertThat(cluster.with(List.of(first), "c", () -> cluster.whyNot(second)))
                    .isEqualTo(new Placement.Nowhere(
                            3, Map.of("Insufficient cpu", 2, "node(s) had untolerated taint(s)", 1), List.of()));
            return assertThat(nodes.get()).containsExactly("c");
        });

        assertThat(nodes.get()).containsExactly("c");
        assertThat(cluster.without(List.of(lost), nodes)).containsExactly("a", "c");
    }

    @Test
    void aFailedNodeRemainsATopologyDomainUnlessTheConstraintHonorsTaints() {
        var constraint = new TopologySpreadConstraintBuilder()
                .withMaxSkew(1)
                .withTopologyKey(HOST)
                .withWhenUnsatisfiable("DoNotSchedule")
                .withLabelSelector(new LabelSelector(List.of(), Map.of("app", "web")))
                .build();
        Pod lost = on("a", "web", "1m");
        List.of("b", "c").forEach(name -> on(name, "web", "1m"));
        lost.getSpec().setTopologySpreadConstraints(List.of(constraint));
        assertThat(nodesAfterFailure(lost)).isEmpty();

        constraint.setNodeTaintsPolicy("Honor");
        assertThat(nodesAfterFailure(lost)).containsExactly("b", "c");
    }

    @Test
    void aMissingClaimBlocksTheReplacementButAnEphemeralVolumeDoesNot() {
        Pod lost = on("a", "web", "1m");
        Volume volume = new Volume();
        volume.setName("data");
        volume.setEphemeral(new EphemeralVolumeSource());
        lost.getSpec().setVolumes(List.of(volume));
        assertThat(nodesAfterFailure(lost)).containsExactly("b", "c");

        volume.setEphemeral(null);
        volume.setPersistentVolumeClaim(new PersistentVolumeClaimVolumeSource("data", false));
        WhatIf cluster = WhatIf.of(objects);
        assertThat(nodesAfterFailure(lost)).isEmpty();
        assertThat(cluster.whyNot(cluster.replacementOf(lost))).isInstanceOf(Placement.Blocked.class);
    }

    private List<String> nodesAfterFailure(Pod lost) {
        WhatIf cluster = WhatIf.of(objects);
        return cluster.withFailed(
                "a", List.of(lost), () -> cluster.nodesFor(cluster.replacementOf(lost), _ -> true, 9));
    }

    private Pod on(String node, String app, String cpu) {
        Pod pod = Sample.pod(app, cpu);
        pod.getMetadata().setUid(app + "-" + node);
        pod.getSpec().setNodeName(node);
        objects.add(pod);
        return pod;
    }
}
