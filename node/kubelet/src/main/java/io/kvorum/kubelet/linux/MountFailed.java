package io.kvorum.kubelet.linux;

import java.nio.file.Path;

/** The kernel, or the program that talks to it, refused to mount or unmount. */
public final class MountFailed extends RuntimeException {
    MountFailed(String what, Path target, int errno) {
        super("%s on %s failed with errno %d".formatted(what, target, errno));
    }

    MountFailed(String message) {
        super(message);
    }
}
