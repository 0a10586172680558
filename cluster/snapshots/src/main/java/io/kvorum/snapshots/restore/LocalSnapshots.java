package io.kvorum.snapshots.restore;

import io.kvorum.model.Bytes;
import io.kvorum.snapshot.SnapshotFile;
import io.kvorum.snapshot.bbolt.SnapshotDamaged;
import io.kvorum.snapshot.bbolt.SnapshotInaccessible;
import io.kvorum.snapshot.catalogue.Inspection;
import io.kvorum.snapshot.catalogue.PlainSnapshot;
import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.catalogue.SnapshotCatalogue;
import io.kvorum.snapshot.catalogue.SnapshotMatch;
import io.kvorum.snapshots.SnapshotOperationFailed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Inspects the snapshots on this host's disk, with or without a running server. Not thread-safe. */
public final class LocalSnapshots {
    /** The maximum number of keys to compare. Snapshots are compared in memory, at about 200 bytes per key. */
    private static final int MAX_COMPARED_KEYS = 2_000_000;

    /** The start of the text that reports a token mismatch. */
    public static final String UNFIT = "does not fit";

    private static final int SHOWN_CANDIDATES = 10;

    private final Path directory;
    private final Consumer<String> notes;

    /** @param notes receives the resolved name, if the snapshot was not named exactly */
    public LocalSnapshots(Path directory, Consumer<String> notes) {
        this.directory = directory;
        this.notes = notes;
    }

    /** Returns true if the snapshot's metadata records that it was saved without a quorum. */
    public static boolean isStale(Path file) {
        return metadataOf(file).filter(SavedSnapshot::isStale).isPresent();
    }

    private static Optional<SavedSnapshot> metadataOf(Path file) {
        return new SnapshotCatalogue(file.toAbsolutePath().resolveSibling("")).describe(file);
    }

    /**
     * Resolves a path, a name in the directory, a name prefix or a date.
     *
     * @throws SnapshotOperationFailed if no snapshot matches; the message lists the existing ones
     */
    public Path find(String text) {
        Path path = Path.of(text);
        if (Files.isRegularFile(path)) {
            metadataOf(path).flatMap(SavedSnapshot::warning).ifPresent(notes);
            return path;
        }
        boolean isPath = path.getNameCount() > 1 || path.isAbsolute();
        Path place = isPath && path.toAbsolutePath().getParent() != null
                ? path.toAbsolutePath().getParent()
                : directory;
        List<SavedSnapshot> all = new SnapshotCatalogue(place).list();
        return switch (SnapshotMatch.of(
                path.getFileName().toString(), all, ZoneId.systemDefault(), SnapshotCatalogue::dataOf)) {
            case SnapshotMatch.Found<SavedSnapshot> found -> {
                if (!found.isExact()) {
                    notes.accept("\"%s\" resolves to %s, the newest match, taken %s"
                            .formatted(
                                    text,
                                    found.snapshot().name(),
                                    found.snapshot().createdAt()));
                }
                found.snapshot().warning().ifPresent(notes);
                yield found.snapshot().file();
            }
            case SnapshotMatch.Missing<SavedSnapshot> missing ->
                throw new SnapshotOperationFailed(missing(text, place, missing.candidates()));
        };
    }

    private static String missing(String text, Path place, List<SavedSnapshot> candidates) {
        String there = candidates.isEmpty()
                ? "there is none in " + place
                : "in %s there are: %s"
                        .formatted(
                                place,
                                String.join(
                                        ", ",
                                        candidates.stream()
                                                .limit(SHOWN_CANDIDATES)
                                                .map(each -> each.name().text())
                                                .toList()));
        return "no snapshot matches the name or date \"%s\"; %s".formatted(text, there);
    }

    /**
     * Reads the whole snapshot, and describes what a restore would contain.
     *
     * @param wanted the token that a restore would use
     */
    public ObjectNode inspect(Path file, TokenSelection wanted) {
        return look(() -> {
            try (PlainSnapshot plain = PlainSnapshot.of(file)) {
                Inspection seen = Inspection.of(plain.file());
                ObjectNode document = describe(file, seen);
                document.put("token", tokenFits(SnapshotBootstrapData.open(seen, wanted.password(seen))));
                return document;
            }
        });
    }

    private static String tokenFits(SnapshotBootstrapData authorities) {
        return switch (authorities) {
            case SnapshotBootstrapData.Opened _ -> "fits";
            case SnapshotBootstrapData.Absent _ -> "not needed: the snapshot contains no CA keys";
            case SnapshotBootstrapData.Closed _ -> "unknown; specify it with --token";
            case SnapshotBootstrapData.Unfit unfit ->
                UNFIT
                        + ": the snapshot needs the token of %s, not of %s"
                                .formatted(String.join(", ", unfit.present()), unfit.tried());
        };
    }

    private static ObjectNode describe(Path file, Inspection seen) {
        ObjectNode document = JsonMapper.shared().createObjectNode();
        document.put("file", file.toAbsolutePath().toString());
        document.put("taken", takenAt(file));
        document.put("cluster", seen.clusterUid());
        document.put("hash", seen.status().hashText());
        document.put("revision", seen.status().revision().value());
        document.put("compacted", seen.facts().finishedCompaction().value());
        document.put("entries", seen.status().totalKeys());
        document.put("bytes", seen.status().totalBytes());
        document.put("leases", seen.leases());
        var nodes = document.putArray("nodes");
        seen.nodes().forEach(nodes::add);
        var bootstrap = document.putArray("bootstrapData");
        seen.bootstrap().keySet().forEach(bootstrap::add);
        document.put("objectCount", seen.objectCount());
        document.put("otherKeys", seen.otherKeys());
        document.put("exact", seen.isComplete());
        ObjectNode objects = document.putObject("objects");
        seen.objects().forEach(objects::put);
        return document;
    }

    private static String takenAt(Path file) {
        Path directory = file.toAbsolutePath().getParent();
        return new SnapshotCatalogue(directory == null ? file : directory)
                .list().stream()
                        .filter(each -> each.name().text().equals(String.valueOf(file.getFileName())))
                        .findFirst()
                        .map(each -> each.createdAt().toString())
                        .orElse("");
    }

    private static <T> T look(Supplier<T> act) {
        try {
            return act.get();
        } catch (SnapshotDamaged | SnapshotInaccessible e) {
            throw new SnapshotOperationFailed(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * The difference between two snapshots.
     *
     * @param added keys only in the later one
     * @param removed keys only in the earlier one
     */
    public record Difference(List<String> added, List<String> changed, List<String> removed) {
        public Difference {
            added = List.copyOf(added);
            changed = List.copyOf(changed);
            removed = List.copyOf(removed);
        }
    }

    public Difference difference(Path earlier, Path later) {
        SortedMap<String, Long> before = look(() -> alive(earlier));
        SortedMap<String, Long> after = look(() -> alive(later));
        List<String> added = new ArrayList<>();
        List<String> changed = new ArrayList<>();
        after.forEach((key, sum) -> {
            Long old = before.remove(key);
            if (old == null) {
                added.add(key);
            } else if (!old.equals(sum)) {
                changed.add(key);
            }
        });
        return new Difference(added, changed, List.copyOf(before.keySet()));
    }

    /** The existing keys, with checksums of their values. */
    private static SortedMap<String, Long> alive(Path file) {
        SortedMap<String, Long> alive = new TreeMap<>();
        try (PlainSnapshot plain = PlainSnapshot.of(file);
                SnapshotFile snapshot = SnapshotFile.open(plain.file())) {
            snapshot.history((at, isDeletion, record) -> {
                String key = record.key().bytes().utf8();
                if (isDeletion) {
                    alive.remove(key);
                } else if (alive.size() < MAX_COMPARED_KEYS) {
                    alive.put(key, sum(record.value()));
                } else {
                    throw new SnapshotOperationFailed(
                            "snapshots of more than %d keys are too large to be compared".formatted(MAX_COMPARED_KEYS));
                }
            });
        }
        return alive;
    }

    private static long sum(Bytes value) {
        var sum = new CRC32C();
        sum.update(value.asReadOnlyBuffer());
        return (sum.getValue() << 32) | value.length();
    }
}
