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
 * {@code server/manifests}: YAML and JSON files, also in folders below and in linked ones. Names that begin with a dot are
 * editors' and copies' leftovers, not manifests. A file {@code x.yaml.skip} beside {@code x.yaml} keeps
 * that from being applied, and so does its name, or that of a folder above it, among those left out. One thread at a time.
 */
final class ManifestFolder {
    private static final Pattern NAME = Pattern.compile("([^.].*)\\.(yaml|yml|json)", Pattern.CASE_INSENSITIVE);
    private static final int LARGEST_BYTES = 3 << 20;
    private static final int DEEPEST = 16;

    private final Path folder;
    private final Set<String> leftOut;
    private final Duration settled;

    /**
     * @param leftOut names without endings, as {@code --disable} has them
     * @param settled a file that changed less than this ago may be written still
     */
    ManifestFolder(Path folder, Set<String> leftOut, Duration settled) {
        this.folder = folder;
        this.leftOut = Set.copyOf(leftOut);
        this.settled = settled;
    }

    void make() throws IOException {
        Files.createDirectories(folder);
    }

    /** What is to be applied, in the order of the paths. */
    List<Path> files() throws IOException {
        List<Path> files = new ArrayList<>();
        addFrom(folder, files, new HashSet<>());
        return files.stream().sorted().toList();
    }

    /** @param seen without its links, each folder is looked into once, so that links may go round in circles */
    private void addFrom(Path place, List<Path> files, Set<Path> seen) throws IOException {
        try {
            if (place.getNameCount() - folder.getNameCount() >= DEEPEST || !seen.add(place.toRealPath())) {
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
     * The names of the files' Addons: each file's own without its ending, as K3s has it. Where two files have the same, the folders
     * belong to it: an Addon of two files would delete what the other one brought. Other characters stand in for those that no
     * object's name may have.
     *
     * @param known the cluster's Addons by name, which may be those of files that are gone or on other servers
     */
    Map<Path, String> addons(List<Path> files, Map<String, Addon> known) {
        Map<Path, String> names = new TreeMap<>();
        Set<String> taken = new HashSet<>();
        for (Path file : files) {
            String name = objectName(baseName(file));
            @Nullable Addon addon = known.get(name);
            if (taken.contains(name) || (addon != null && !addon.isOf(file))) {
                name = objectName(folder.relativize(file).toString());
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
     * @return empty while it is being written, as far as that can be told: half a file would take away what the other half has
     * @throws IOException when it cannot be read, or is too large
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
        try {
            String text = Files.readString(path);
            return changed.equals(changed(path))
                    ? Optional.of(new ManifestFile(path, text, Sha256.hex(text), changed))
                    : Optional.empty();
        } catch (CharacterCodingException e) {
            throw new IOException("it is not UTF-8 text; save it in that encoding", e);
        }
    }

    /** Unlike the time of its last change, it tells when an old file was put in place of a newer one. */
    private static Instant changed(Path path) throws IOException {
        return ((FileTime) Files.getAttribute(path, "unix:ctime")).toInstant();
    }

    private boolean isWanted(Path path) {
        return NAME.matcher(fileName(path)).matches()
                && !Files.exists(path.resolveSibling(path.getFileName() + ".skip"))
                && !isLeftOut(path);
    }

    /** @param path of a file that this folder has or had, or that the folder of another server has */
    boolean isLeftOut(Path path) {
        Path own = path.startsWith(folder) ? folder.relativize(path) : path.getFileName();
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
