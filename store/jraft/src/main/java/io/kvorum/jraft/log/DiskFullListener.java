package io.kvorum.jraft.log;

import io.kvorum.model.linux.DiskSpace;
import java.io.IOException;

/** Is notified when the disk has no space for more entries. Called by the appending thread. */
public interface DiskFullListener {
    /** Waits briefly. Returns true if the write should be retried. */
    boolean waitForSpace(IOException shortage);

    /** Called when there is free space again. */
    void spaceAgain();

    /** A write that leaves no partial data when the disk is full. */
    interface Write<T> {
        T run() throws IOException;
    }

    /** Retries the write while the disk is full. */
    default <T> T retry(Write<T> write) throws IOException {
        boolean isShort = false;
        try {
            while (true) {
                try {
                    return write.run();
                } catch (IOException e) {
                    isShort |= DiskSpace.isShortage(e);
                    if (!DiskSpace.isShortage(e) || !waitForSpace(e)) {
                        throw e;
                    }
                }
            }
        } finally {
            if (isShort) {
                spaceAgain(); // also after an interrupt; another writer that still waits reports the shortage again
            }
        }
    }
}
