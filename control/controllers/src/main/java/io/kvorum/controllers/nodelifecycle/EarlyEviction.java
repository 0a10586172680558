package io.kvorum.controllers.nodelifecycle;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import io.kvorum.client.objects.HostOutage;
import io.kvorum.client.objects.Tolerations;
import java.util.List;

/** Selects the pods that leave a node with a confirmed {@link HostOutage} before their default toleration expires. Thread-safe. */
final class EarlyEviction {
    /** The tolerations that count as the default: upstream's, and one of 5 s, the time in which an outage is confirmed. */
    private static final List<Toleration> DEFAULTS = List.of(toleration(300), toleration(5));

    private final LocalVolumes localVolumes;

    EarlyEviction(LocalVolumes localVolumes) {
        this.localVolumes = localVolumes;
    }

    private static Toleration toleration(long seconds) {
        return new TolerationBuilder()
                .withKey(NodeTaints.UNREACHABLE)
                .withOperator("Exists")
                .withEffect("NoExecute")
                .withTolerationSeconds(seconds)
                .build();
    }

    /** @param taints the node's NoExecute taints */
    boolean appliesTo(Pod pod, Node node, List<Taint> taints) {
        return HostOutage.isConfirmed(node)
                && taints.stream().anyMatch(taint -> isToleratedByDefault(taint, pod))
                && isReplacedWhileTerminating(pod)
                && localVolumes.claimOf(pod).isEmpty();
    }

    private static boolean isToleratedByDefault(Taint taint, Pod pod) {
        return pod.getSpec().getTolerations().stream()
                .filter(toleration -> Tolerations.tolerates(toleration, taint))
                .limit(1)
                .anyMatch(DEFAULTS::contains);
    }

    /** Nothing replaces a pod without a controller or a mirror pod, and a StatefulSet waits until the kubelet has confirmed the deletion. */
    private static boolean isReplacedWhileTerminating(Pod pod) {
        return pod.getMetadata().getOwnerReferences().stream()
                .filter(owner -> Boolean.TRUE.equals(owner.getController()))
                .anyMatch(owner -> !"StatefulSet".equals(owner.getKind()) && !"Node".equals(owner.getKind()));
    }
}
