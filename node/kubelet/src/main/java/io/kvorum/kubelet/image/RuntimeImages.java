package io.kvorum.kubelet.image;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.image.ImageVersion;
import io.kvorum.client.image.NodeImages;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.runtime.Image;
import io.kvorum.kubelet.linux.HostInfo;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@link StoredImages} backed by the container runtime. Thread-safe. */
public final class RuntimeImages implements StoredImages {
    private final CriClient cri;
    private final Path directory;
    private final Supplier<Set<String>> kept;
    private final Supplier<List<Pod>> pods;
    private final Supplier<Set<String>> copies;
    private final HostInfo machine = new HostInfo();

    /**
     * @param directory the runtime's image directory
     * @param kept the names of images that are never removed
     * @param pods this node's pods
     * @param copies the references of the images that stay while there is room
     */
    public RuntimeImages(
            CriClient cri,
            Path directory,
            Supplier<Set<String>> kept,
            Supplier<List<Pod>> pods,
            Supplier<Set<String>> copies) {
        this.copies = copies;
        this.cri = cri;
        this.directory = directory;
        this.kept = kept;
        this.pods = pods;
    }

    @Override
    public List<StoredImage> all() {
        return cri.listImages().stream()
                .map(image -> new StoredImage(
                        image.getId(),
                        Stream.concat(image.getRepoTagsList().stream(), image.getRepoDigestsList().stream())
                                .toList(),
                        // An imported image has no repository digest.
                        !image.getPinned() && (image.getRepoDigestsCount() > 0 || isCopy(image))))
                .toList();
    }

    private static boolean isCopy(Image image) {
        return image.getRepoTagsCount() > 0 && image.getRepoTagsList().stream().allMatch(ImageVersion::namesCopy);
    }

    @Override
    public Set<String> used() {
        Set<String> used = new HashSet<>();
        cri.listContainers(Map.of()).forEach(container -> {
            used.add(container.getImageRef());
            used.add(container.getImageId());
        });
        Stream<String> wanted = pods.get().stream()
                .filter(pod -> !isOver(pod))
                .flatMap(pod -> NodeImages.imagesOf(pod.getSpec()).stream());
        Stream.concat(kept.get().stream(), wanted)
                .filter(ImageName::isValid)
                .distinct()
                .forEach(name -> cri.imageStatus(name).map(Image::getId).ifPresent(used::add));
        return used;
    }

    @Override
    public Set<String> copies() {
        return copies.get().stream()
                .flatMap(name -> cri.imageStatus(name).stream())
                .map(Image::getId)
                .collect(Collectors.toSet());
    }

    private static boolean isOver(Pod pod) {
        return pod.getStatus() != null
                && ("Failed".equals(pod.getStatus().getPhase())
                        || "Succeeded".equals(pod.getStatus().getPhase()));
    }

    @Override
    public void remove(String id) {
        cri.removeImage(id);
    }

    @Override
    public double usedPercent() {
        long capacity = machine.diskBytes(directory);
        return capacity == 0 ? 0 : 100.0 - 100.0 * machine.diskAvailableBytes(directory) / capacity;
    }
}
