package io.kvorum.snapshot.catalogue;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import io.kvorum.nodestate.replaced.Erasure;
import io.kvorum.nodestate.replaced.Grounds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The files of a catalogue: the snapshot directory and the metadata next to it. Guarded by the catalogue's lock. */
record CatalogueDirectory(Path snapshots, Path metadata) {
    /** The suffix of a snapshot that is being saved. Only a killed process leaves such a file. */
    static final String PART = ".part";

    private static final String UPLOAD = ".upload";
    private static final int MAX_METADATA_BYTES = 1 << 20;

    static CatalogueDirectory of(Path snapshots) {
        Path parent = snapshots.toAbsolutePath().getParent();
        return new CatalogueDirectory(snapshots, (parent == null ? snapshots : parent).resolve(".metadata"));
    }

    void create() throws IOException {
        for (Path each : List.of(snapshots, metadata)) {
            Directories.createPrivate(each);
        }
    }

    List<Path> files() throws IOException {
        try (Stream<Path> found = Files.list(snapshots)) {
            return found.filter(Files::isRegularFile)
                    .filter(each ->
                            !isPart(each) && !each.getFileName().toString().startsWith("."))
                    .sorted()
                    .toList();
        } catch (NoSuchFileException | NotDirectoryException e) {
            return List.of();
        }
    }

    private static boolean isPart(Path file) {
        return file.getFileName().toString().endsWith(PART);
    }

    /**
     * Deletes the partial files and orphaned metadata of this node. Other servers may be saving to the same directory, so partial files
     * with another node name are deleted only after a day.
     */
    void sweep(String node, Instant now) throws IOException {
        Pattern own = Pattern.compile(".*" + Pattern.quote("-" + node + "-") + "\\d+(\\..*)?");
        Predicate<Path> isOwn =
                file -> own.matcher(file.getFileName().toString()).matches();
        Predicate<Path> isAbandoned = file ->
                file.toFile().lastModified() < now.minus(Duration.ofDays(1)).toEpochMilli();
        try (Stream<Path> found = Files.list(snapshots)) {
            for (Path part : found.filter(CatalogueDirectory::isPart)
                    .filter(isOwn.or(isAbandoned))
                    .toList()) {
                Files.deleteIfExists(part);
            }
        }
        for (String name : Directories.names(snapshots)) {
            if (name.startsWith(".")
                    && name.endsWith(UPLOAD)
                    && own.matcher(name).matches()
                    && !Files.exists(snapshots.resolve(name.substring(1, name.length() - UPLOAD.length())))) {
                Files.deleteIfExists(snapshots.resolve(name));
            }
        }
        try (Stream<Path> found = Files.list(metadata)) {
            for (Path each : found.filter(Files::isRegularFile).filter(isOwn).toList()) {
                if (!Files.exists(snapshots.resolve(each.getFileName().toString()))) {
                    Files.deleteIfExists(each);
                }
            }
        }
    }

    Optional<SnapshotDetails> particulars(String name) throws IOException {
        Path file = metadata.resolve(name);
        return Files.isRegularFile(file) && Files.size(file) <= MAX_METADATA_BYTES
                ? SnapshotDetails.parse(new String(Files.readAllBytes(file), StandardCharsets.UTF_8))
                : Optional.empty();
    }

    /** Writes the metadata first, so that a snapshot with its final name is always complete. */
    void publish(Path part, SnapshotName name, SnapshotDetails particulars) throws IOException {
        Path known = metadata.resolve(name.text());
        AtomicFile.write(known, particulars.toJson(), "rw-------");
        AtomicFile.publish(part, snapshots.resolve(name.text()));
    }

    /** An empty file that exists while the snapshot has yet to be uploaded. Deleting it also works on a full disk. */
    Path uploadMarker(String name) {
        return snapshots.resolve("." + name + UPLOAD);
    }

    void delete(String name, Grounds grounds) throws IOException {
        Erasure.erase(snapshots.resolve(name), grounds);
        Files.deleteIfExists(metadata.resolve(name));
        Files.deleteIfExists(uploadMarker(name));
    }
}
