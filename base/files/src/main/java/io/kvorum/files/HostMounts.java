package io.kvorum.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The mount table at one moment, and the resolution of paths in it. Immutable. */
final class HostMounts {
    private static final Pattern ESCAPED = Pattern.compile("\\\\([0-3][0-7]{2})");
    private static final Pattern LINE = Pattern.compile("\\S+ \\S+ (\\S+) (\\S+) (\\S+) .*? - (\\S+) .*");

    /** Any access to these file systems can block for as long as their server is down. */
    private static final Pattern REMOTE = Pattern.compile("nfs4?|cifs|smb3|ceph|autofs|fuse\\..*");

    private static final int MAX_LINKS = 40;
    private static final Path ROOT = Path.of("/");

    private final Map<Path, Mount> mounts;

    /** @param root the directory of the device's file system that is mounted */
    private record Mount(String device, Path root, boolean isRemote) {}

    record Link(Path path, Path target, boolean isDangling) {}

    /** @param link a dangling link on the way to the real path, or else the first link */
    record Location(Path real, Optional<Link> link) {}

    private HostMounts(Map<Path, Mount> mounts) {
        this.mounts = mounts;
    }

    /** Returns an empty table on a system without that file. */
    static HostMounts read(Path mountInfo) {
        Map<Path, Mount> mounts = new HashMap<>();
        lines(mountInfo)
                .map(LINE::matcher)
                .filter(Matcher::matches)
                .forEach(line -> path(line.group(3))
                        .ifPresent(point -> mounts.put(
                                point,
                                new Mount(
                                        line.group(1),
                                        path(line.group(2)).orElse(ROOT),
                                        REMOTE.matcher(line.group(4)).matches()))));
        return new HostMounts(mounts);
    }

    /** Tolerates names that are not UTF-8. */
    static Stream<String> lines(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines();
        } catch (IOException _) {
            return Stream.empty();
        }
    }

    /** Parses an absolute path with the octal escapes of fstab and mountinfo. */
    static Optional<Path> path(String escaped) {
        String text = ESCAPED.matcher(escaped)
                .replaceAll(match -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(match.group(1), 8))));
        try {
            return Optional.of(Path.of(text)).filter(Path::isAbsolute);
        } catch (InvalidPathException _) {
            return Optional.empty();
        }
    }

    boolean isMounted(Path point) {
        return point.equals(ROOT) || mounts.containsKey(point);
    }

    /** Returns the innermost mount point of an absolute path; empty on the root file system. */
    Optional<Path> mountPointOf(Path path) {
        return enclosing(locate(path).real())
                .filter(point -> !point.equals(ROOT) && !isBoundToItself(point))
                .findFirst();
    }

    private Stream<Path> enclosing(Path real) {
        return Stream.iterate(real, Objects::nonNull, Path::getParent).filter(mounts::containsKey);
    }

    /** Programs bind a directory to itself to change its propagation. Its files remain without that mount. */
    private boolean isBoundToItself(Path point) {
        Mount inner = Objects.requireNonNull(mounts.get(point));
        return enclosing(point).skip(1).limit(1).anyMatch(parent -> {
            Mount outer = Objects.requireNonNull(mounts.get(parent));
            return inner.device().equals(outer.device())
                    && inner.root().equals(outer.root().resolve(parent.relativize(point)));
        });
    }

    /** Follows the links of an absolute path that need not exist. Does not access remote file systems. */
    Location locate(Path path) {
        List<Link> links = new ArrayList<>();
        Path real = follow(path, links, MAX_LINKS);
        return new Location(
                real,
                links.stream()
                        .filter(Link::isDangling)
                        .findFirst()
                        .or(() -> links.stream().findFirst()));
    }

    private Path follow(Path path, List<Link> links, int depth) {
        Path real = ROOT;
        for (Path name : path) {
            Path next = real.resolve(name).normalize();
            Optional<Path> target =
                    depth == 0 || links.size() >= MAX_LINKS || isRemote(next) ? Optional.empty() : linkTarget(next);
            real = next;
            if (target.isPresent()) {
                int index = links.size();
                real = follow(target.get(), links, depth - 1);
                links.add(index, new Link(next, real, !isRemote(real) && Files.notExists(real)));
            }
        }
        return real;
    }

    boolean reachesNetwork(Path path) {
        Path real = locate(path).real();
        // Most hosts have automounts of their own below /proc, and FUSE mounts below /run.
        return isRemote(real)
                || mounts.keySet().stream()
                        .filter(point ->
                                point.startsWith(real) && !point.startsWith("/proc") && !point.startsWith("/run"))
                        .anyMatch(this::isRemote);
    }

    private boolean isRemote(Path real) {
        return enclosing(real)
                .filter(point -> !point.equals(ROOT))
                .limit(1)
                .anyMatch(point -> Objects.requireNonNull(mounts.get(point)).isRemote());
    }

    private static Optional<Path> linkTarget(Path path) {
        try {
            return Files.isSymbolicLink(path)
                    ? Optional.of(path.resolveSibling(Files.readSymbolicLink(path)))
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
