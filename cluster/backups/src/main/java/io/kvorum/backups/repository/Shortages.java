package io.kvorum.backups.repository;

import io.kvorum.restic.BackupFailed;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The volumes that do not fit on the servers' disks in one attempt at a backup. Thread-safe. */
public final class Shortages {
    private static final String TOO_FULL = "the space for backups is too full";

    /**
     * @param bytes the size of the volume's new data; a lower bound if it could never fit
     * @param reservedBytes the space that it must leave to other nodes and namespaces
     * @param hasLeftovers true if a part was stored, and takes space until a prune
     */
    public record Shortage(String volume, String server, long bytes, long reservedBytes, boolean hasLeftovers) {}

    private final Map<String, Misfit> known;
    private final Set<String> skipped;
    private final Map<String, Shortage> found = new ConcurrentHashMap<>();

    /**
     * @param known the volumes that did not fit earlier. Unless there is space now, they are measured, and nothing of them is written.
     * @param skipped those of them that are not even measured
     */
    public Shortages(Map<String, Misfit> known, Set<String> skipped) {
        this.known = known;
        this.skipped = skipped;
    }

    /** Returns true if the text reports that a volume, or another one of its pods, did not fit. */
    public static boolean isCauseOf(String error) {
        return error.contains(TOO_FULL);
    }

    public List<Shortage> found() {
        return List.copyOf(found.values());
    }

    public Optional<Misfit> known(String volume) {
        return Optional.ofNullable(known.get(volume));
    }

    boolean isSkipped(String volume) {
        return skipped.contains(volume);
    }

    void record(Shortage shortage) {
        found.put(shortage.volume(), shortage);
    }

    static BackupFailed failure(SavedVolume volume, String server, long bytes) {
        return new BackupFailed("%s on %s: %s needs at least %d MiB"
                .formatted(TOO_FULL, server, volume.claim(), Math.ceilDiv(bytes, 1 << 20)));
    }
}
