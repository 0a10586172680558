package io.kvorum.kubelet.volume;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EmptyDirVolumeSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.files.Directories;
import io.kvorum.kubelet.desired.PodFields;
import io.kvorum.kubelet.desired.PodResources;
import io.kvorum.kubelet.desired.ResourceAmounts;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.linux.HugePages;
import io.kvorum.kubelet.linux.Mounts;
import io.kvorum.kubelet.linux.Tmpfs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Sets up emptyDir volumes, on disk or in memory. Thread-safe, with one thread per pod at a time. */
final class EmptyDirs {
    static final int STICKY = 01000;
    private static final int WORLD_WRITABLE = 0777;
    private static final int SETGID = 02000;
    private static final String HUGE_PAGES = "HugePages";
    /** Allows nothing after the size, because the size becomes a mount option. */
    private static final Pattern HUGE_PAGES_OF_SIZE = Pattern.compile(HUGE_PAGES + "-([1-9][0-9]*[KMG]i)");

    private final Mounts mounts;

    EmptyDirs(Mounts mounts) {
        this.mounts = mounts;
    }

    /** Creates the volume if it does not exist; {@code staging} is a directory on the same file system that no container sees. */
    void prepare(EmptyDirVolumeSource source, PodFields fields, Path place, Path staging) throws IOException {
        Optional<Long> group = ClaimedVolumes.groupOf(fields.pod());
        int mode = mode(group);
        switch (Optional.ofNullable(source.getMedium()).orElse("")) {
            case "" -> {
                if (!Files.isDirectory(place, LinkOption.NOFOLLOW_LINKS)) {
                    create(place, staging, mode, group);
                }
            }
            case "Memory" -> {
                if (!mounts.isMounted(place)) {
                    Files.createDirectories(place);
                    mounts.mountTmpfs(place, new Tmpfs(sizeInMemory(source, fields), mode | STICKY, group, true));
                }
            }
            default -> {
                if (!mounts.isMounted(place)) {
                    List<String> options = new ArrayList<>(List.of(
                            "pagesize="
                                    + pageSize(source.getMedium(), fields.pod()).replace("i", ""),
                            "mode=" + Integer.toOctalString(mode)));
                    group.ifPresent(id -> options.add("gid=" + id));
                    Files.createDirectories(place);
                    mounts.mountDisk("hugetlbfs", Path.of("hugepages"), place, options);
                }
            }
        }
    }

    /** The mode of a volume's top directory. */
    static int mode(Optional<Long> group) {
        return group.isPresent() ? WORLD_WRITABLE | SETGID : WORLD_WRITABLE;
    }

    /** Returns the huge page size from a medium such as {@code HugePages-2Mi}, or else the page size that the pod's containers request. */
    private static String pageSize(String medium, Pod pod) {
        Matcher named = HUGE_PAGES_OF_SIZE.matcher(medium);
        if (named.matches()) {
            return named.group(1);
        }
        List<String> requested = Stream.concat(
                        pod.getSpec().getInitContainers().stream(), pod.getSpec().getContainers().stream())
                .map(Container::getResources)
                .filter(resources -> resources != null && resources.getLimits() != null)
                .flatMap(resources -> resources.getLimits().keySet().stream())
                .filter(name -> name.startsWith(HugePages.RESOURCE))
                .distinct()
                .toList();
        if (!medium.equals(HUGE_PAGES) || requested.size() != 1) {
            throw new SetupFailed(
                    "FailedMount",
                    medium.equals(HUGE_PAGES)
                            ? "medium HugePages requires containers with huge page limits of exactly one size; specify the "
                                    + "size, as in HugePages-2Mi"
                            : "medium " + medium + " is not supported on this node");
        }
        return requested.getFirst().substring(HugePages.RESOURCE.length());
    }

    /**
     * Creates the volume's directory atomically with its owner and mode. A container may change both later, and the kubelet never resets
     * them.
     */
    static void create(Path place, Path staging, int mode, Optional<Long> group) throws IOException {
        Path fresh = staging.resolve("..empty");
        Directories.delete(fresh);
        Files.createDirectories(fresh);
        if (group.isPresent()) {
            Files.setAttribute(fresh, "unix:gid", group.get().intValue());
        }
        Files.setAttribute(fresh, "unix:mode", mode);
        Files.createDirectories(place.getParent());
        Files.move(fresh, place, StandardCopyOption.ATOMIC_MOVE);
    }

    /** The smallest of the volume's limit, the pod's limit and the host's memory. */
    private static long sizeInMemory(EmptyDirVolumeSource source, PodFields fields) {
        return LongStream.of(
                        ResourceAmounts.whole(source.getSizeLimit()),
                        new PodResources(fields.pod()).total().memoryLimit(),
                        fields.nodeMemoryBytes())
                .filter(bytes -> bytes > 0)
                .min()
                .orElse(0);
    }
}
