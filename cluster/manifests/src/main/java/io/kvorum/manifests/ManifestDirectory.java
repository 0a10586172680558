package io.kvorum.manifests;

import io.kvorum.model.Sha256;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The YAML and JSON files in {@code server/manifests}, including subdirectories and linked directories. Names that start with a dot are
 * ignored. {@code x.yaml} is skipped if {@code x.yaml.skip} exists, or if it or a parent directory is disabled. Not thread-safe.
 */
final class ManifestDirectory {
    private static final Pattern NAME = Pattern.compile("([^.].*)\\.(yaml|yml|json)", Pattern.CASE_INSENSITIVE);
    private static final int LARGEST_BYTES = 3 << 20;
    private static final int DEEPEST = 16;

    private final Path directory;
    private final Set<String> leftOut;
    private final Duration settled;

    /**
     * @param leftOut names without extensions, as in {@code --disable}
     * @param settled a file that changed more recently may still be being written
     */
    ManifestDirectory(Path directory, Set<String> leftOut, Duration settled) {
        this.directory = directory;
        this.leftOut = Set.copyOf(leftOut);
        this.settled = settled;
    }

    void make() throws IOException {
        Files.createDirectories(directory);
    }

    /** The files to apply, sorted by path. */
    List<Path> files() throws IOException {
        List<Path> files = new ArrayList<>();
        addFrom(directory, files, new HashSet<>());
        return files.stream().sorted().toList();
    }

    /** @param seen the real paths of visited directories, so that link cycles are harmless */
    private void addFrom(Path place, List<Path> files, Set<Path> seen) throws IOException {
        try {
            if (place.getNameCount() - directory.getNameCount() >= DEEPEST || !seen.add(place.toRealPath())) {
                return;
            }
            for (Path entry : entries(place)) {
                if (Files.isRegularFile(entry) && isWanted(entry)) {
                    files.add(entry);
                } else if (Files.isDirectory(entry) && !fileName(entry).startsWith(".")) {
                    addFrom(entry, files, seen);
                }
            }
        } catch (NoSuchFileException removedMeanwhile) {
            return;
        }
    }

    private static List<Path> entries(Path place) throws IOException {
        try (Stream<Path> entries = Files.list(place)) {
            return entries.sorted().toList();
        }
    }

    /**
     * Names each file's Addon after the file without its extension, as K3s does. If two files have the same name, their directories are
     * included, because a shared Addon would make each prune the other's objects. Characters that are invalid in object names are
     * replaced.
     *
     * @param known the cluster's Addons by name, including those of deleted files and of other servers
     */
    Map<Path, String> addons(List<Path> files, Map<String, Addon> known) {
        Map<Path, String> names = new TreeMap<>();
        Set<String> taken = new HashSet<>();
        for (Path file : files) {
            String name = objectName(baseName(file));
            @Nullable Addon addon = known.get(name);
            if (taken.contains(name) || (addon != null && !addon.isOf(file))) {
                name = objectName(directory.relativize(file).toString());
            }
            taken.add(name);
            names.put(file, name);
        }
        return names;
    }

    private static String objectName(String text) {
        String name =
                text.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9.-]", "-").replaceAll("[.-]*\\.[.-]*", ".");
        return name.replaceAll("^[.-]+|[.-]+$", "");
    }

    /**
     * @return empty if the file seems to be still being written, because applying an incomplete file would prune the objects that are
     *     still missing from it
     * @throws IOException if the file is unreadable or too large, or a writer has paused and still has it open
     */
    Optional<ManifestFile> read(Path path, Instant now) throws IOException {
        Instant changed = changed(path);
        if (Files.size(path) > LARGEST_BYTES) {
            throw new IOException("it is larger than %d bytes; split it".formatted(LARGEST_BYTES));
        }
        Duration age = Duration.between(changed, now);
        if (!age.isNegative() && age.compareTo(settled) < 0) {
            return Optional.empty();
        }
        if (OpenFiles.hasWriter(path)) {
            throw new IOException("a process still has it open for writing; complete or stop the copy");
        }
        try {
            String text = Files.readString(path);
            return changed.equals(changed(path))
                    ? Optional.of(new ManifestFile(path, text, Sha256.hex(text), changed))
                    : Optional.empty();
        } catch (CharacterCodingException e) {
            throw new IOException("it is not UTF-8 text; save it in that encoding", e);
        }
    }

    /**
     * Returns the time at which the file last changed on this host. Unlike the modification time, it also advances when an old file
     * replaces a newer one.
     */
    private static Instant changed(Path path) throws IOException {
        return ((FileTime) Files.getAttribute(path, "unix:ctime")).toInstant();
    }

    private boolean isWanted(Path path) {
        return NAME.matcher(fileName(path)).matches()
                && !Files.exists(path.resolveSibling(path.getFileName() + ".skip"))
                && !isLeftOut(path);
    }

    /** @param path a current or former file of this server, or a file of another server */
    boolean isLeftOut(Path path) {
        Path own = path.startsWith(directory) ? directory.relativize(path) : Path.of(fileName(path));
        Path parent = own.getParent();
        return leftOut.contains(baseName(path))
                || (parent != null
                        && StreamSupport.stream(parent.spliterator(), false)
                                .map(Path::toString)
                                .anyMatch(leftOut::contains));
    }

    private static String fileName(Path path) {
        return String.valueOf(path.getFileName());
    }

    private static String baseName(Path path) {
        Matcher parts = NAME.matcher(fileName(path));
        return parts.matches() ? parts.group(1) : fileName(path);
    }
}
