package io.kvorum.kubelet.containerd;

import io.kvorum.kubelet.config.NodePaths;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds programs that were uninstalled while the node links to them. Not thread-safe. */
public final class ProgramLinks {
    private final List<Path> directories;

    /** A link that was already broken at the start does not count, because a restart would not repair it. */
    private Set<Path> working = Set.of();

    public ProgramLinks(NodePaths paths) {
        this.directories = List.of(paths.programs(), paths.cniPlugins());
    }

    /** Returns a link whose program has vanished since the previous call. */
    public Optional<Path> findRemoved() {
        Optional<Path> removed = working.stream()
                .filter(link -> Files.isSymbolicLink(link) && Files.notExists(link))
                .min(Comparator.naturalOrder());
        working = directories.stream()
                .flatMap(directory -> Stream.ofNullable(directory.toFile().list())
                        .flatMap(Stream::of)
                        .map(directory::resolve))
                .filter(link -> removed.isEmpty() && Files.exists(link))
                .collect(Collectors.toSet());
        return removed;
    }
}
