package io.kvorum.engine.state;

import io.kvorum.backend.AppliedPosition;
import io.kvorum.backend.Backend;
import io.kvorum.backend.WriteBatch;
import io.kvorum.store.StoreException;
import java.util.ArrayDeque;

/**
 * Buffers the writes to a database file while it is copied, to replay them on the copy. Replaying in order is harmless if the copy
 * already has some of them. Bounded: an overflow aborts the copy.
 */
final class ReplayBuffer {
    private static final long MAX_BYTES = 128 << 20;
    /** The number of buffered writes that may be left for the final replay step, which blocks writers. */
    private static final int FEW = 16;

    private final ArrayDeque<Missed> waiting = new ArrayDeque<>();
    private long bytes;

    private record Missed(WriteBatch batch, long bytes, AppliedPosition applied) {}

    synchronized void add(WriteBatch batch, long batchBytes, AppliedPosition applied) {
        bytes += batchBytes;
        if (bytes > MAX_BYTES) {
            waiting.clear();
        } else {
            waiting.add(new Missed(batch, batchBytes, applied));
        }
    }

    /** Replays the buffered writes while writers continue. */
    void catchUp(Backend copy) {
        while (size() > FEW) {
            writeFirst(copy);
        }
    }

    /** Replays the last writes while writers are blocked. */
    void finish(Backend copy) {
        while (size() > 0) {
            writeFirst(copy);
        }
    }

    private synchronized int size() {
        if (bytes > MAX_BYTES) {
            throw new StoreException.Busy();
        }
        return waiting.size();
    }

    private void writeFirst(Backend copy) {
        Missed missed;
        synchronized (this) {
            missed = waiting.removeFirst();
            bytes -= missed.bytes();
        }
        copy.commit(missed.batch(), missed.applied());
    }
}
