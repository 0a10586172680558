package io.kvorum.testcluster;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.compression.Decompression;
import io.kvorum.mvcc.Operation;
import io.kvorum.snapshot.SnapshotFile;
import io.kvorum.snapshot.bbolt.SnapshotDamaged;
import io.kvorum.snapshot.bbolt.SnapshotInaccessible;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the objects of an etcd snapshot into a store. They get new resource versions. Stateless. */
final class SnapshotLoader {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotLoader.class);
    private static final KeyRange OBJECTS = KeyRange.prefix(Key.of("/registry/"));
    private static final Bytes ENCRYPTED = Bytes.utf8("k8s:enc:");
    /** Four times etcd's default quota. */
    private static final long MAX_UNPACKED_BYTES = 8L << 30;

    private SnapshotLoader() {}

    /** @throws IllegalArgumentException if the file is not a readable snapshot */
    static void load(Path snapshot, Store store) {
        if (!Files.isRegularFile(snapshot)) {
            throw new IllegalArgumentException("the snapshot %s does not exist or is not a file".formatted(snapshot));
        }
        try {
            SortedMap<Key, Bytes> values = snapshot.toString().endsWith(".zip") ? readZip(snapshot) : read(snapshot);
            if (values.values().removeIf(value -> value.startsWith(ENCRYPTED))) {
                LOG.atWarn().addKeyValue("snapshot", snapshot).log("skipped the Secrets that are encrypted at rest");
            }
            values.forEach((key, value) ->
                    store.txn(new Operation.Txn(List.of(), List.of(new Operation.Put(key, value)), List.of())));
        } catch (IOException | SnapshotDamaged | SnapshotInaccessible | StoreException.Full e) {
            throw new IllegalArgumentException(
                    "failed to load the snapshot %s: %s".formatted(snapshot, e.getMessage()), e);
        }
    }

    private static SortedMap<Key, Bytes> readZip(Path zip) throws IOException {
        Path unpacked = Files.createTempFile("kvorum-snapshot-", ".db");
        try (var file = Files.newInputStream(zip);
                var in = Decompression.firstZipEntry(file, MAX_UNPACKED_BYTES);
                var out = Files.newOutputStream(unpacked)) {
            in.transferTo(out);
            return read(unpacked);
        } finally {
            Files.delete(unpacked);
        }
    }

    private static SortedMap<Key, Bytes> read(Path file) {
        SortedMap<Key, Bytes> values = new TreeMap<>();
        try (SnapshotFile snapshot = SnapshotFile.open(file)) {
            snapshot.history((_, isDeletion, record) -> {
                if (isDeletion) {
                    values.remove(record.key());
                } else if (OBJECTS.contains(record.key())) {
                    // Copies the bytes, because a slice would retain its whole page.
                    values.put(
                            new Key(Bytes.wrap(record.key().bytes().toByteArray())),
                            Bytes.wrap(record.value().toByteArray()));
                }
            });
        }
        return values;
    }
}
