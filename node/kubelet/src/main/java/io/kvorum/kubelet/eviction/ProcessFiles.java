package io.kvorum.kubelet.eviction;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the files of a pod that only its processes reveal. A process may end at any time, and then has none. Stateless. */
final class ProcessFiles {
    private static final Pattern ROOT_OVERLAY = Pattern.compile("(?m)^\\S+ \\S+ \\S+ / / .*,upperdir=([^,\\s]+)");

    private ProcessFiles() {}

    /** Returns the writable layer of the process's container; empty unless that is an overlay. */
    static Optional<Path> layer(long process) {
        try {
            Matcher root =
                    ROOT_OVERLAY.matcher(Files.readString(of(process, "mountinfo"), StandardCharsets.ISO_8859_1));
            return root.find() ? Optional.of(Path.of(root.group(1))) : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /**
     * Returns the files that were deleted but are still open, each once.
     *
     * @param diskSizes identify the file systems, because an overlay has a device number of its own
     */
    static List<BasicFileAttributes> deleted(List<Long> processes, Set<Long> diskSizes) {
        Map<Object, BasicFileAttributes> files = new HashMap<>();
        for (long process : processes) {
            for (File descriptor :
                    Objects.requireNonNullElse(of(process, "fd").toFile().listFiles(), new File[0])) {
                ifDeleted(descriptor, diskSizes).ifPresent(file -> files.put(file.fileKey(), file));
            }
        }
        return List.copyOf(files.values());
    }

    private static Optional<BasicFileAttributes> ifDeleted(File descriptor, Set<Long> diskSizes) {
        try {
            return Files.readSymbolicLink(descriptor.toPath()).toString().endsWith(" (deleted)")
                            && diskSizes.contains(descriptor.getTotalSpace())
                    ? Optional.of(Files.readAttributes(descriptor.toPath(), BasicFileAttributes.class))
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private static Path of(long process, String entry) {
        return Path.of("/proc", Long.toString(process), entry);
    }
}
