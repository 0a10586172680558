package io.kvorum.jraft.transfer;

import com.google.protobuf.ByteString;
import java.io.IOException;

/** The files that the leader offers for one transfer. */
public interface RemoteFiles {
    record Chunk(ByteString bytes, boolean isLast) {}

    /** Waits while the leader is still copying its state. */
    Chunk read(String name, long offset, int maxBytes) throws IOException, InterruptedException;

    /** @param whileCopying runs whenever the leader reports that it is still copying its state */
    default Chunk read(String name, long offset, int maxBytes, Runnable whileCopying)
            throws IOException, InterruptedException {
        return read(name, offset, maxBytes);
    }
}
