package io.kvorum.client.image;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The images that one node keeps, and those that it may give to other nodes. The leader sends it to the kubelet, which stores it.
 *
 * @param requiresRegistry true if the admission plugin AlwaysPullImages is enabled
 */
public record ImagePlan(boolean requiresRegistry, List<Wanted> wanted, List<Offer> offers) {
    /** The path in the kubelet API. */
    public static final String ENDPOINT = "imagePlan";

    /** The plan of a node that has never received one. */
    public static final ImagePlan UNKNOWN = new ImagePlan(true, List.of(), List.of());

    /**
     * An image of a workload.
     *
     * @param workload the kind and name of the pods' top controller
     * @param image as the pod spells it
     */
    public record Key(String namespace, String workload, String image) {
        private static final Pattern SCHEDULED = Pattern.compile("-\\d{8,}$");

        public static Key of(Pod pod, String image) {
            return new Key(pod.getMetadata().getNamespace(), workloadOf(pod), image);
        }

        /** A kubelet cannot read ReplicaSets and Jobs, so their owners follow from their names. */
        private static String workloadOf(Pod pod) {
            for (OwnerReference owner : pod.getMetadata().getOwnerReferences()) {
                if (!Boolean.TRUE.equals(owner.getController())) {
                    continue;
                }
                String name = owner.getName();
                String hash = "-" + Run.revisionOf(pod);
                if (owner.getKind().equals("ReplicaSet") && name.endsWith(hash)) {
                    return "Deployment/" + name.substring(0, name.length() - hash.length());
                }
                return owner.getKind().equals("Job") && SCHEDULED.matcher(name).find()
                        ? "CronJob/" + name.substring(0, name.lastIndexOf('-'))
                        : owner.getKind() + "/" + name;
            }
            return "Pod/" + pod.getMetadata().getName();
        }
    }

    /**
     * The version that a workload has started last.
     *
     * @param revision identifies the template of the pod that ran it; empty if its controller has no revisions
     * @param isTrusted true if a server or a trusted agent has reported it
     */
    public record Run(ImageVersion version, String revision, boolean isTrusted) {
        /** A version stays trusted after the trusted node's pod has ended. */
        public Run following(Optional<Run> earlier) {
            return earlier.filter(old -> old.isTrusted && old.version.equals(version))
                    .map(_ -> new Run(version, revision, true))
                    .orElse(this);
        }

        public static String revisionOf(Pod pod) {
            Map<String, String> labels = pod.getMetadata().getLabels();
            return labels.getOrDefault("pod-template-hash", labels.getOrDefault("controller-revision-hash", ""));
        }
    }

    /**
     * An image that a pod of the node uses, or that the node would need to take a pod over.
     *
     * @param run null if no existing pod has started it
     * @param sources the nodes to ask for it; empty if the node needs no copy
     * @param pull null unless the node may pull it without a pod
     */
    public record Wanted(
            Key key,
            @Nullable Run run,
            List<String> sources,
            @Nullable Pull pull) {
        public Wanted with(@Nullable Pull other) {
            return new Wanted(key, run, sources, other);
        }
    }

    /** @param secrets the names of the pod's pull secrets, for which the request to the kubelet has their Docker configurations */
    public record Pull(List<String> secrets) {
        /** Returns the secret's Docker configuration, in Base64. */
        public static Optional<String> configurationIn(Secret secret) {
            Map<String, String> data = Optional.ofNullable(secret.getData()).orElse(Map.of());
            return Optional.ofNullable(data.getOrDefault(".dockerconfigjson", data.get(".dockercfg")));
        }

        @Override
        public String toString() {
            return secrets.size() + " pull secrets";
        }
    }

    /** The nodes that may copy an image for a namespace. */
    public record Offer(String namespace, String image, List<String> readers) {}
}
