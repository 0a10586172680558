package io.kvorum.controllers.deployment;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetSpec;
import io.kvorum.controllers.Metadata;
import io.kvorum.controllers.OptionalFields;
import io.kvorum.controllers.Owners;
import io.kvorum.controllers.PodTemplates;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads and computes the revision annotations of a Deployment's ReplicaSets. Pure functions. */
final class Revisions {
    static final String HASH_LABEL = "pod-template-hash";
    static final String REVISION = "deployment.kubernetes.io/revision";
    static final String DESIRED = "deployment.kubernetes.io/desired-replicas";
    static final String MAX = "deployment.kubernetes.io/max-replicas";
    private static final String HISTORY = "deployment.kubernetes.io/revision-history";
    private static final int HISTORY_CHARS = 2000;
    private static final int NAME_CHARS = 253;
    private static final Set<String> OWN = Set.of(
            REVISION,
            DESIRED,
            MAX,
            HISTORY,
            "kubectl.kubernetes.io/last-applied-configuration",
            "deprecated.deployment.rollback.to");

    static final Comparator<ReplicaSet> OLDEST_FIRST = Comparator.<ReplicaSet, Instant>comparing(
                    set -> OptionalFields.time(set.getMetadata().getCreationTimestamp()))
            .thenComparing(set -> set.getMetadata().getName());

    private Revisions() {}

    /** Returns the ReplicaSet with the Deployment's current template. If several have it, the one with the highest revision has the pods. */
    static Optional<ReplicaSet> current(Deployment deployment, List<ReplicaSet> sets) {
        return sets.stream()
                .sorted(Comparator.<ReplicaSet>comparingLong(Revisions::of)
                        .reversed()
                        .thenComparing(OLDEST_FIRST))
                .filter(set -> PodTemplates.areEqual(
                        set.getSpec().getTemplate(), deployment.getSpec().getTemplate(), HASH_LABEL))
                .findFirst();
    }

    static long of(HasMetadata object) {
        String text = OptionalFields.or(object.getMetadata().getAnnotations()).getOrDefault(REVISION, "0");
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            return 0; // not written by this controller: continue from the other revisions
        }
    }

    static long highest(List<ReplicaSet> sets) {
        return sets.stream().mapToLong(Revisions::of).max().orElse(0);
    }

    /** Returns a ReplicaSet's annotations merged with those that it copies from its Deployment. */
    static Map<String, String> annotations(Deployment deployment, Map<String, String> present, long revision) {
        Map<String, String> all = new LinkedHashMap<>(present);
        OptionalFields.or(deployment.getMetadata().getAnnotations()).forEach((name, value) -> {
            if (!OWN.contains(name)) {
                all.put(name, value);
            }
        });
        String before = present.getOrDefault(REVISION, "");
        String text = Long.toString(revision);
        if (!before.isEmpty() && !before.equals(text)) {
            all.merge(HISTORY, before, Revisions::appendToHistory);
        }
        all.put(REVISION, text);
        return all;
    }

    private static String appendToHistory(String history, String revision) {
        String all = history + "," + revision;
        return all.length() <= HISTORY_CHARS
                ? all
                : all.substring(all.indexOf(',', all.length() - HISTORY_CHARS - 1) + 1);
    }

    /**
     * Returns the annotations that record the Deployment's size when a ReplicaSet is scaled. Proportional scaling starts from that size.
     */
    static Map<String, String> sizeAnnotations(Deployment deployment) {
        int desired = Rollout.replicas(deployment);
        return Map.of(
                DESIRED, Integer.toString(desired), MAX, Integer.toString(desired + Rollout.maxSurge(deployment)));
    }

    /** The ReplicaSet to create for the Deployment's template. It shares parts with the Deployment. */
    static ReplicaSet newReplicaSet(Deployment deployment, String hash, long revision, int count) {
        PodTemplateSpec given = deployment.getSpec().getTemplate();
        PodTemplateSpec template = new PodTemplateSpec(Metadata.copy(given.getMetadata()), given.getSpec());
        template.getMetadata().getLabels().put(HASH_LABEL, hash);
        LabelSelector selector = deployment.getSpec().getSelector();
        Map<String, String> selected = PodTemplates.copy(selector.getMatchLabels());
        selected.put(HASH_LABEL, hash);

        ObjectMeta metadata = new ObjectMeta();
        metadata.setNamespace(deployment.getMetadata().getNamespace());
        metadata.setName(name(deployment, hash));
        metadata.setLabels(template.getMetadata().getLabels());
        metadata.setAnnotations(annotations(deployment, Map.of(), revision));
        metadata.getAnnotations().putAll(sizeAnnotations(deployment));
        metadata.setOwnerReferences(List.of(Owners.controllerReference(deployment)));

        ReplicaSetSpec spec = new ReplicaSetSpec();
        spec.setReplicas(count);
        spec.setMinReadySeconds(deployment.getSpec().getMinReadySeconds());
        spec.setSelector(new LabelSelector(selector.getMatchExpressions(), selected));
        spec.setTemplate(template);

        ReplicaSet set = new ReplicaSet();
        set.setMetadata(metadata);
        set.setSpec(spec);
        return set;
    }

    /** The name of a ReplicaSet, shortened to a valid length. */
    static String name(Deployment deployment, String hash) {
        String name = deployment.getMetadata().getName();
        return name.substring(0, Math.min(name.length(), NAME_CHARS - hash.length() - 1)) + "-" + hash;
    }
}
