package io.kvorum.kubelet.linux;

import java.nio.file.Path;

/** What the kernel tells of block devices. Any thread. */
public final class BlockDevices {
    private static final int O_EXCL = 0200;
    private static final int EBUSY = 16;

    private BlockDevices() {}

    /** Whether a file system, or something else in the kernel, still has it; also one whose last mount is gone. */
    public static boolean isHeld(Path device) {
        int result = Descriptors.tryOpen(device, O_EXCL);
        if (result >= 0) {
            Descriptors.close(result);
        }
        return result == -EBUSY;
    }
}
