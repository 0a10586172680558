package io.kvorum.jraft.log;

import java.io.IOException;

/** A listener that does not wait for space, so the log rejects writes while the disk is full. */
public final class NoRetry implements DiskFullListener {
    @Override
    public boolean waitForSpace(IOException shortage) {
        return false;
    }

    @Override
    public void spaceAgain() {
        // No write was waiting.
    }
}
