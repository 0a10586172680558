package io.kvorum.kubelet.manifest;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.kvorum.client.ObjectKey;
import io.kvorum.model.Sha256;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Builds a static pod from its manifest, with upstream's name and annotations. Pure. */
final class StaticPod {
    static final String MIRROR = "kubernetes.io/config.mirror";
    private static final String HASH = "kubernetes.io/config.hash";
    private static final String SOURCE = "kubernetes.io/config.source";
    private static final String SEEN = "kubernetes.io/config.seen";

    private StaticPod() {}

    /** Builds the pod of a manifest. Its UID is derived from the file name, content and node, so that it survives a kubelet restart. */
    static Pod of(Pod written, String file, String text, String nodeName, Instant now) {
        if (written.getMetadata() == null
                || written.getMetadata().getName() == null
                || written.getSpec() == null
                || written.getSpec().getContainers().isEmpty()) {
            throw new IllegalArgumentException("a pod manifest must have metadata.name and spec.containers");
        }
        String uid = hash(nodeName + "\n" + file + "\n" + text);
        String namespace =
                Optional.ofNullable(written.getMetadata().getNamespace()).orElse("default");
        return new PodBuilder(written)
                .editMetadata()
                .withName(written.getMetadata().getName() + "-" + nodeName)
                .withNamespace(namespace)
                .withUid(uid)
                .withCreationTimestamp(now.truncatedTo(ChronoUnit.SECONDS).toString())
                .addToAnnotations(HASH, uid)
                .addToAnnotations(SEEN, now.toString())
                .addToAnnotations(SOURCE, "file")
                .endMetadata()
                .editSpec()
                .withNodeName(nodeName)
                .addNewToleration()
                .withEffect("NoExecute")
                .withOperator("Exists")
                .endToleration()
                .endSpec()
                .withStatus(null)
                .build();
    }

    private static String hash(String text) {
        return Sha256.hex(text).substring(0, 32);
    }

    /** Returns true for a UID that {@link #of} may have derived. The API server's UIDs contain hyphens. */
    static boolean isUid(String uid) {
        return uid.matches("[0-9a-f]{32}");
    }

    static boolean is(Pod pod) {
        return annotation(pod, SOURCE).filter("file"::equals).isPresent()
                && annotation(pod, MIRROR).isEmpty();
    }

    static boolean isMirror(Pod pod) {
        return annotation(pod, MIRROR).isPresent();
    }

    static boolean isMirrorOf(Pod mirror, Pod pod) {
        return annotation(mirror, MIRROR).equals(annotation(pod, HASH))
                && ObjectKey.of(mirror).equals(ObjectKey.of(pod))
                && mirror.getMetadata().getDeletionTimestamp() == null;
    }

    /** The mirror pod, owned by its Node. */
    static Pod mirrorOf(Pod pod, Node node) {
        return new PodBuilder(pod)
                .editMetadata()
                .withUid(null)
                .withCreationTimestamp(null)
                .addToAnnotations(MIRROR, annotation(pod, HASH).orElseThrow())
                .addNewOwnerReference()
                .withApiVersion("v1")
                .withKind("Node")
                .withName(node.getMetadata().getName())
                .withUid(node.getMetadata().getUid())
                .withController(true)
                .endOwnerReference()
                .endMetadata()
                .withStatus(null)
                .build();
    }

    private static Optional<String> annotation(Pod pod, String name) {
        return Optional.ofNullable(pod.getMetadata().getAnnotations())
                .flatMap(all -> Optional.ofNullable(all.get(name)));
    }
}
