package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.volume.PodClaims;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The indexes of pods that several controllers share. Create it before the informers start. Thread-safe. */
public final class PodIndexes {
    private static final String BY_NODE = "controllers-node";
    private static final String BY_CLAIM = "controllers-claim";

    private final Informer<Pod> pods;
    private final LabelIndex<Pod> labels;
    private final Orphans<Pod> orphans;

    public PodIndexes(Informer<Pod> pods) {
        this.pods = pods;
        this.labels = LabelIndex.of(pods, _ -> true);
        this.orphans = new Orphans<>(pods);
        pods.addIndex(
                BY_NODE,
                pod -> PodState.isScheduled(pod) ? List.of(pod.getSpec().getNodeName()) : List.of());
        pods.addIndex(BY_CLAIM, pod -> pod.getSpec() == null ? List.of() : claims(pod));
    }

    private static List<String> claims(Pod pod) {
        List<String> keys = new ArrayList<>(0);
        for (Volume volume : pod.getSpec().getVolumes()) {
            PodClaims.of(pod, volume).ifPresent(key -> keys.add(key.toString()));
        }
        return keys.size() < 2 ? keys : keys.stream().distinct().toList();
    }

    /** Returns the selected pods, sorted by name. A missing selector selects nothing. */
    public List<Pod> selectedBy(String namespace, @Nullable LabelSelector selector) {
        return labels.selectedBy(namespace, selector);
    }

    public Orphans<Pod> orphans() {
        return orphans;
    }

    public List<Pod> onNode(String node) {
        return pods.byIndex(BY_NODE, node);
    }

    /** The pods that name this PersistentVolumeClaim in a volume. */
    public List<Pod> naming(ObjectKey claim) {
        return pods.byIndex(BY_CLAIM, claim.toString());
    }
}
