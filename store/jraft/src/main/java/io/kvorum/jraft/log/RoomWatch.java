package io.kvorum.jraft.log;

import java.io.IOException;

/** Is notified when the disk has no space for more entries. Called by the appending thread. */
public interface RoomWatch {
    /** Nobody waits: the log then takes no more. */
    RoomWatch NONE = new RoomWatch() {
        @Override
        public boolean waitForRoom(IOException shortage) {
            return false;
        }

        @Override
        public void roomAgain() {
            // Nobody waited.
        }
    };

    /** Waits a moment; whether to try again. */
    boolean waitForRoom(IOException shortage);

    /** There was room after all. */
    void roomAgain();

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
                    isShort |= isShortage(e);
                    if (!isShortage(e) || !waitForRoom(e)) {
                        throw e;
                    }
                }
            }
        } finally {
            if (isShort) {
                roomAgain(); // also after an interrupt; another writer that still waits reports the shortage again
            }
        }
    }

    /** The JDK says it by the system's words only. */
    static boolean isShortage(IOException failure) {
        String text = String.valueOf(failure.getMessage());
        return text.contains("No space left on device") || text.contains("Disk quota exceeded");
    }
}
