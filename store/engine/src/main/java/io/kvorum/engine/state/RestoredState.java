package io.kvorum.engine.state;

import io.kvorum.backend.AppliedPosition;
import io.kvorum.backend.Backend;
import io.kvorum.backend.BackendConfig;
import io.kvorum.backend.ReadView;
import io.kvorum.backend.WriteBatch;
import io.kvorum.model.Bytes;
import io.kvorum.mvcc.storage.Table;
import io.kvorum.raft.LogPosition;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Builds a new state in an empty directory, from which {@code EmbeddedStore.open} loads it once it is finished. Uses constant memory.
 * Not thread-safe.
 */
public final class RestoredState implements AutoCloseable {
    private static final long BYTES_A_BATCH = 8 << 20;
    private static final long LEAST_MAP_BYTES = 1L << 30;
    /**
     * The size of the memory map per byte of content: appending leaves pages half full at worst, and old pages cannot be reused until
     * the next batch.
     */
    private static final int MAP_BYTES_A_BYTE = 4;

    private final Backend backend;
    private WriteBatch batch = new WriteBatch();
    private long batchBytes;

    private RestoredState(Backend backend) {
        this.backend = backend;
    }

    /**
     * Starts an empty state.
     *
     * @param dataDirectory as in {@code EngineConfig.dataFolder}
     * @param contentBytes about how much it will hold
     */
    public static RestoredState create(Path dataDirectory, long contentBytes) {
        DataDirectory data = new DataDirectory(dataDirectory);
        Path directory = data.find();
        data.keepOnly(directory);
        long mapBytes = Math.max(LEAST_MAP_BYTES, MAP_BYTES_A_BYTE * contentBytes);
        var tables = Arrays.stream(Table.values()).map(Table::text).toList();
        return new RestoredState(Backend.open(new BackendConfig(directory, data.library(), mapBytes, tables, 4)));
    }

    public void put(Table table, Bytes key, Bytes value) {
        // Copies the bytes, because a slice from a file reader may retain a much larger buffer.
        batch.put(table.text(), Bytes.wrap(key.toByteArray()), Bytes.wrap(value.toByteArray()));
        batchBytes += key.length() + value.length();
        if (batchBytes >= BYTES_A_BATCH) {
            backend.commit(batch, AppliedPosition.START);
            batch = new WriteBatch();
            batchBytes = 0;
        }
    }

    /** Writes the remaining data and marks the state as applied up to the log position. */
    public void finish(LogPosition applied) {
        backend.commit(batch, new AppliedPosition(applied.term(), applied.index()));
        batch = new WriteBatch();
    }

    /** Returns the number of the table's entries that are on disk. */
    public long count(Table table) {
        long[] count = {0};
        try (ReadView view = backend.viewOfWriter()) {
            view.scan(table.text(), Bytes.EMPTY, (_, _) -> {
                count[0]++;
                return true;
            });
        }
        return count[0];
    }

    @Override
    public void close() {
        backend.close();
    }
}
