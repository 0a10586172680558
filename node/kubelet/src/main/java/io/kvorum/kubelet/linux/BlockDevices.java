package io.kvorum.kubelet.linux;

import java.nio.file.Path;

/** Reads information about block devices from the kernel. Thread-safe. */
public final class BlockDevices {
    private static final int O_EXCL = 0200;
    private static final int EBUSY = 16;

    private BlockDevices() {}

    /** Returns true if the kernel still uses the device, for example for a file system after its last unmount. */
    public static boolean isHeld(Path device) {
        int result = FileDescriptors.tryOpen(device, O_EXCL);
        if (result >= 0) {
            FileDescriptors.close(result);
        }
        return result == -EBUSY;
    }
}
