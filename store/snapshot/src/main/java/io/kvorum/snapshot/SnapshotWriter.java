package io.kvorum.snapshot;

import io.kvorum.files.AtomicFile;
import io.kvorum.model.Bytes;
import io.kvorum.mvcc.storage.RevisionKey;
import io.kvorum.snapshot.bbolt.DatabaseWriter;
import io.kvorum.snapshot.bbolt.SnapshotInaccessible;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes snapshots that etcd can restore. Stateless. */
public final class SnapshotWriter {
    private SnapshotWriter() {}

    /**
     * Writes the content to a temporary file, syncs it and renames it, so the target is never a partial snapshot. Replaces an existing
     * file.
     *
     * @throws SnapshotInaccessible on an I/O error; the temporary file is then deleted
     */
    public static SnapshotStatus write(Path file, SnapshotContent content) {
        Path part = file.resolveSibling(file.getFileName() + ".part");
        try {
            Files.deleteIfExists(part);
            try {
                SnapshotStatus status = writePages(part, content);
                Trailer.append(part);
                AtomicFile.publish(part, file);
                return status;
            } finally {
                Files.deleteIfExists(part);
            }
        } catch (IOException e) {
            throw new SnapshotInaccessible(file, "write", e);
        }
    }

    private static SnapshotStatus writePages(Path file, SnapshotContent content) {
        StatusCounter tally = new StatusCounter();
        try (DatabaseWriter database = DatabaseWriter.create(file)) {
            for (EtcdBucket bucket : EtcdBucket.values()) {
                database.bucket(bucket.bytes());
                tally.bucket(bucket.bytes());
                content.scan(bucket, (key, value) -> {
                    if (bucket == EtcdBucket.KEY) {
                        tally.change(revisionOf(key));
                    }
                    database.put(key, value);
                    tally.entry(key, value);
                });
            }
            return tally.status(database.finish());
        }
    }

    private static RevisionKey revisionOf(Bytes key) {
        return RevisionBytes.parse(key)
                .orElseThrow(() -> new IllegalArgumentException(
                        "the snapshot content has a key of %d bytes that is not a valid revision"
                                .formatted(key.length())));
    }
}
