package io.kvorum.kubelet.linux;

import io.kvorum.model.EnvironmentFailed;
import java.nio.file.Path;

/** A mount or unmount failed. */
public final class MountFailed extends EnvironmentFailed {
    MountFailed(String what, Path target, int errno) {
        super("%s on %s failed with errno %d".formatted(what, target, errno));
    }

    MountFailed(String message) {
        super(message);
    }
}
