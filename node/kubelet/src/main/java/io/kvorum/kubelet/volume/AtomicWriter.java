package io.kvorum.kubelet.volume;

import io.kvorum.files.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Updates the files of a directory atomically. They are stored in a timestamped directory that {@code ..data} links to, and each
 * top-level name links through {@code ..data}. A reader sees the old files or the new ones, never a mixture. Not thread-safe.
 *
 * <pre>
 *   key -> ..data/key        ..data -> ..2026_01_02_03_04_05.678        ..2026_01_02_03_04_05.678/key
 * </pre>
 */
final class AtomicWriter {
    private static final DateTimeFormatter DATED =
            DateTimeFormatter.ofPattern("'..'uuuu_MM_dd_HH_mm_ss.SSSSSSSSS").withZone(ZoneOffset.UTC);

    private final Path directory;
    private final Path staging;
    private final Optional<Long> group;

    /** The relative paths at which containers mount other volumes. A runtime cannot create them in a read-only mount. */
    private final List<Path> mountPoints;

    /** New files are first written in {@code staging}, on the same file system and inaccessible to containers. */
    AtomicWriter(Path directory, Path staging, Optional<Long> group, List<Path> mountPoints) {
        this.mountPoints = List.copyOf(mountPoints);
        this.directory = directory;
        this.staging = staging;
        this.group = group;
    }

    /** Makes the directory contain exactly these files. Returns false if it already did. */
    boolean write(SortedMap<String, FileContent> given, Instant now) throws IOException {
        SortedMap<String, FileContent> files = normalized(given);
        Files.createDirectories(directory);
        for (Path mountPoint : mountPoints) {
            createMountPoint(mountPoint, topNames(files));
        }
        Path pointer = directory.resolve("..data");
        Optional<Path> before = dated(pointer);
        if (before.isPresent() && holds(before.get(), files)) {
            linkMissingNames(files);
            return false;
        }
        Path fresh = directory.resolve(DATED.format(now));
        Files.move(staged(files), fresh, StandardCopyOption.ATOMIC_MOVE);
        Path temporary = directory.resolve("..data_tmp");
        Directories.delete(temporary);
        Files.createSymbolicLink(temporary, fresh.getFileName());
        Files.move(temporary, pointer, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        linkNames(files);
        deleteAllBut(fresh);
        return true;
    }

    /** Follows no link, and leaves the names of the volume's own files to them. */
    private void createMountPoint(Path mountPoint, SortedSet<String> names) throws IOException {
        String top = mountPoint.getName(0).toString();
        if (top.startsWith("..") || names.contains(top)) {
            return;
        }
        Path path = directory;
        for (Path name : mountPoint) {
            path = path.resolve(name);
            if (Files.notExists(path, LinkOption.NOFOLLOW_LINKS)) {
                permit(Files.createDirectory(path), directoryMode());
            } else if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                return;
            }
        }
    }

    /** Removes empty and {@code .} segments, which the API allows in a path. */
    private static SortedMap<String, FileContent> normalized(SortedMap<String, FileContent> given) throws IOException {
        SortedMap<String, FileContent> files = new TreeMap<>();
        for (var file : given.entrySet()) {
            String path = Path.of(file.getKey()).normalize().toString();
            if (path.startsWith("..")) {
                throw new IOException("path " + file.getKey() + " points outside its volume or to a reserved name");
            }
            files.put(path, file.getValue());
        }
        return files;
    }

    /**
     * Returns the timestamped directory that the link points to. A container that has the volume mounted read-write
     * can point the link at any host directory, so the target is accepted only if it is the plain name of a real directory.
     */
    private Optional<Path> dated(Path pointer) throws IOException {
        if (!Files.isSymbolicLink(pointer)) {
            return Optional.empty();
        }
        Path target = Files.readSymbolicLink(pointer);
        boolean plain = !target.isAbsolute()
                && target.getNameCount() == 1
                && target.toString().startsWith("..")
                && target.toString().length() > 2;
        return Optional.of(directory.resolve(target.getFileName() == null ? Path.of("..data") : target.getFileName()))
                .filter(named -> plain && Files.isDirectory(named, LinkOption.NOFOLLOW_LINKS));
    }

    private static boolean holds(Path dated, SortedMap<String, FileContent> files) throws IOException {
        SortedSet<String> found = new TreeSet<>();
        try (Stream<Path> walk = Files.walk(dated)) {
            walk.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                    .forEach(file -> found.add(dated.relativize(file).toString()));
        }
        if (!found.equals(files.keySet())) {
            return false;
        }
        for (var file : files.entrySet()) {
            byte[] there = Files.readAllBytes(dated.resolve(file.getKey()));
            if (!file.getValue().bytes().equals(io.kvorum.model.Bytes.wrap(there))) {
                return false;
            }
        }
        return true;
    }

    private Path staged(SortedMap<String, FileContent> files) throws IOException {
        Path fresh = staging.resolve("..new");
        Directories.delete(fresh);
        Files.createDirectories(fresh);
        permit(fresh, directoryMode());
        for (var file : files.entrySet()) {
            writeFile(fresh, file.getKey(), file.getValue());
        }
        return fresh;
    }

    private void writeFile(Path dated, String name, FileContent content) throws IOException {
        Path file = dated.resolve(name).normalize();
        if (!file.startsWith(dated) || file.equals(dated)) {
            throw new IOException("path " + name + " points outside its volume");
        }
        for (Path above : dated.relativize(file.getParent())) {
            dated = dated.resolve(above);
            if (!above.toString().isEmpty() && !Files.isDirectory(dated)) {
                Files.createDirectory(dated);
                permit(dated, directoryMode());
            }
        }
        Files.write(file, content.bytes().toByteArray());
        if (content.owner().isPresent()) {
            Files.setAttribute(file, "unix:uid", content.owner().get().intValue());
        }
        permit(file, group.isPresent() ? content.mode() | 0440 : content.mode());
    }

    private int directoryMode() {
        return group.isPresent() ? 02755 : 0755;
    }

    private void permit(Path file, int mode) throws IOException {
        if (group.isPresent()) {
            Files.setAttribute(file, "unix:gid", group.get().intValue());
        }
        Files.setAttribute(file, "unix:mode", mode);
    }

    /** Completes a write that was interrupted after it switched {@code ..data}. */
    private void linkMissingNames(SortedMap<String, FileContent> files) throws IOException {
        for (String name : topNames(files)) {
            if (Files.notExists(directory.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
                Files.createSymbolicLink(directory.resolve(name), Path.of("..data", name));
            }
        }
    }

    private void linkNames(SortedMap<String, FileContent> files) throws IOException {
        for (String name : topNames(files)) {
            Path link = directory.resolve(name);
            Path target = Path.of("..data", name);
            if (!Files.isSymbolicLink(link) || !Files.readSymbolicLink(link).equals(target)) {
                Directories.delete(link);
                Files.createSymbolicLink(link, target);
            }
        }
        SortedSet<String> names = topNames(files);
        deleteWhere(name -> !name.startsWith("..")
                && !names.contains(name)
                && mountPoints.stream().noneMatch(path -> path.startsWith(name)));
    }

    private static SortedSet<String> topNames(SortedMap<String, FileContent> files) {
        SortedSet<String> names = new TreeSet<>();
        files.keySet().forEach(name -> names.add(name.contains("/") ? name.substring(0, name.indexOf('/')) : name));
        return names;
    }

    /** Deletes old timestamped directories, including those that a crash left incomplete. */
    private void deleteAllBut(Path current) throws IOException {
        String kept = current.getFileName().toString();
        deleteWhere(name -> name.startsWith("..") && !name.equals("..data") && !name.equals(kept));
    }

    private void deleteWhere(Predicate<String> unwanted) throws IOException {
        try (Stream<Path> present = Files.list(directory)) {
            for (Path path : present.toList()) {
                if (unwanted.test(path.getFileName().toString())) {
                    Directories.delete(path);
                }
            }
        }
    }
}
