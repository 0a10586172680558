package io.kvorum.snapshot.catalogue;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * A snapshot on this server's disk.
 *
 * @param sizeBytes the size of the file as stored
 * @param particulars empty for a file that this server did not save
 */
public record SavedSnapshot(
        SnapshotName name, Path file, long sizeBytes, Instant createdAt, Optional<SnapshotDetails> particulars)
        implements NamedSnapshot {
    /** The location in K3s's format. */
    public String location() {
        return "file://" + file.toAbsolutePath();
    }

    @Override
    public Optional<DataVersion> data() {
        return particulars.flatMap(SnapshotDetails::data);
    }

    /** Returns true if the node saved this snapshot, judging by the name if there is no metadata. */
    public boolean isOf(String node) {
        return particulars
                .map(known -> known.node().equals(node))
                .orElseGet(() -> name.prefixOn(node).isPresent());
    }
}
