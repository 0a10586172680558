package io.kvorum.client.image;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ImageVolumeSource;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.model.Sha256;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A node's report of the images that it can start with no registry and no other node. All nodes read it, so it has only hashes.
 *
 * @param text the annotation; empty if the node reports nothing
 */
public record NodeImages(String text) {
    public static final String ANNOTATION = "kvorum.io/images";

    private static final String OFFLINE = "offline:";
    private static final String ONLINE = "registry:";

    public static NodeImages of(Node node) {
        return parse(node.getMetadata().getAnnotations().getOrDefault(ANNOTATION, ""));
    }

    public static NodeImages parse(String annotation) {
        return new NodeImages(annotation);
    }

    /** @param keys results of {@link #key} */
    public static NodeImages of(Collection<String> keys, boolean requiresRegistry) {
        return new NodeImages((requiresRegistry ? ONLINE : OFFLINE)
                + keys.stream().distinct().sorted().collect(Collectors.joining(",")));
    }

    public static String key(String namespace, String image) {
        return Sha256.hex(namespace + " " + image).substring(0, 10);
    }

    /** Returns the images of the init containers, the containers and the image volumes. */
    public static List<String> imagesOf(PodSpec pod) {
        return Stream.concat(
                        Stream.of(pod.getInitContainers(), pod.getContainers())
                                .flatMap(List::stream)
                                .map(Container::getImage),
                        pod.getVolumes().stream()
                                .map(Volume::getImage)
                                .filter(Objects::nonNull)
                                .map(ImageVolumeSource::getReference))
                .filter(image -> image != null && !image.isEmpty())
                .distinct()
                .toList();
    }

    /** Returns false for the only node of a cluster, and for a node that is not Kvorum's or is of release 1.1. */
    public boolean isReported() {
        return !text.isEmpty();
    }

    /** Returns true if the admission plugin AlwaysPullImages is enabled, so that a pod with the policy Always needs its registry. */
    public boolean requiresRegistry() {
        return text.startsWith(ONLINE);
    }

    /** @param image as the pod spells it */
    public boolean has(String namespace, String image) {
        return hasKey(key(namespace, image));
    }

    /** Returns the {@link #key} of each image. */
    public List<String> keys() {
        return List.of(text.substring(text.indexOf(':') + 1).split(",", -1));
    }

    /** Saves the hashing for a caller that asks many nodes. */
    public boolean hasKey(String key) {
        return text.contains(key);
    }
}
