package io.kvorum.snapshot;

import io.kvorum.model.Bytes;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.storage.RecordCodec;
import io.kvorum.mvcc.storage.RevisionKey;
import io.kvorum.snapshot.bbolt.Cursor;
import io.kvorum.snapshot.bbolt.DatabaseFile;
import io.kvorum.snapshot.bbolt.SnapshotDamaged;
import io.kvorum.snapshot.bbolt.SnapshotInaccessible;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An open snapshot in etcd's format, written by Kvorum or etcd. Holds only a few pages in memory. Every read throws {@link
 * SnapshotDamaged} instead of returning invalid data. Not thread-safe.
 */
public final class SnapshotFile implements SnapshotContent, AutoCloseable {
    /** The maximum number of entries in a metadata bucket. These buckets have few entries, so a larger number indicates corruption. */
    private static final int MAX_FACTS = 1024;

    private static final int MAX_FACT_BYTES = 64 << 10;

    private final DatabaseFile database;

    private SnapshotFile(DatabaseFile database) {
        this.database = database;
    }

    /**
     * Opens a snapshot after verifying its checksum.
     *
     * @throws SnapshotDamaged if the checksum does not match
     * @throws SnapshotInaccessible on an I/O error
     */
    public static SnapshotFile open(Path file) {
        Trailer.verify(file);
        return new SnapshotFile(DatabaseFile.open(file, Trailer.BYTES));
    }

    /** Opens a copy of {@code member/snap/db}, which has no trailing checksum. Ignores a trailing checksum if one is present. */
    public static SnapshotFile openUnverified(Path file) {
        try {
            int trailer = Trailer.isPresent(Files.size(file)) ? Trailer.BYTES : 0;
            return new SnapshotFile(DatabaseFile.open(file, trailer));
        } catch (IOException e) {
            throw new SnapshotInaccessible(file, "open", e);
        }
    }

    @Override
    public void scan(EtcdBucket bucket, Visitor visitor) {
        walk(bucket, entry -> {
            if (bucket == EtcdBucket.KEY) {
                revisionOf(entry);
            }
            visitor.visit(entry.key(), entry.value());
        });
    }

    /** Visits all changes in order. */
    public void history(HistoryVisitor visitor) {
        walk(EtcdBucket.KEY, entry -> {
            RevisionKey at = revisionOf(entry);
            boolean isDeletion = RevisionKey.isTombstone(entry.key());
            visitor.visit(at, isDeletion, recordOf(entry));
        });
    }

    private void walk(EtcdBucket bucket, EntryVisitor visitor) {
        Cursor cursor = database.bucket(bucket.bytes()).orElse(null);
        while (cursor != null && cursor.next()) {
            cursor.mustBePlain();
            visitor.visit(cursor);
        }
    }

    private static RevisionKey revisionOf(Cursor entry) {
        return RevisionBytes.parse(entry.key())
                .orElseThrow(() -> entry.damaged("a key of %d bytes is not a valid revision"
                        .formatted(entry.key().length())));
    }

    private static KeyValue recordOf(Cursor entry) {
        try {
            return RecordCodec.decode(entry.value());
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            SnapshotDamaged damaged = entry.damaged("a key-value record is malformed: " + e.getMessage());
            damaged.initCause(e);
            throw damaged;
        }
    }

    public SnapshotMeta facts() {
        try {
            return SnapshotMeta.of(small(EtcdBucket.META), small(EtcdBucket.CLUSTER));
        } catch (IllegalArgumentException e) {
            throw new SnapshotDamaged(
                    database.file(), 0, database.sizeBytes(), "its meta bucket is malformed: " + e.getMessage());
        }
    }

    private SortedMap<Bytes, Bytes> small(EtcdBucket bucket) {
        SortedMap<Bytes, Bytes> entries = new TreeMap<>();
        walk(bucket, entry -> {
            if (entries.size() == MAX_FACTS || entry.value().length() > MAX_FACT_BYTES) {
                throw entry.damaged("the bucket %s has more than %d entries, or one of more than %d bytes"
                        .formatted(bucket.text(), MAX_FACTS, MAX_FACT_BYTES));
            }
            // Copies the bytes, because a slice would retain its whole page.
            entries.put(
                    Bytes.wrap(entry.key().toByteArray()),
                    Bytes.wrap(entry.value().toByteArray()));
        });
        return entries;
    }

    /** Reads the whole file and verifies that no page is lost or used twice. */
    public SnapshotStatus status() {
        return readThrough(entry -> {});
    }

    /** Like {@link #status}, and also visits all changes in order. */
    public SnapshotStatus status(HistoryVisitor visitor) {
        return readThrough(entry -> {
            boolean isDeletion = RevisionKey.isTombstone(entry.key());
            visitor.visit(revisionOf(entry), isDeletion, recordOf(entry));
        });
    }

    private SnapshotStatus readThrough(EntryVisitor changes) {
        StatusCounter tally = new StatusCounter();
        database.readThrough(new DatabaseFile.Visitor() {
            @Override
            public void bucket(Bytes name) {
                tally.bucket(name);
            }

            @Override
            public void entry(Bytes bucket, Cursor entry) {
                tally.entry(entry.key(), entry.value());
                if (bucket.equals(EtcdBucket.KEY.bytes())) {
                    tally.change(revisionOf(entry));
                    changes.visit(entry);
                }
            }
        });
        return tally.status(database.sizeBytes());
    }

    @Override
    public void close() {
        database.close();
    }

    /** Visits changes. */
    @FunctionalInterface
    public interface HistoryVisitor {
        /** @param record for a deletion, only the key is set */
        void visit(RevisionKey at, boolean isDeletion, KeyValue record);
    }

    /** Visits raw entries in file order. */
    @FunctionalInterface
    private interface EntryVisitor {
        void visit(Cursor entry);
    }
}
