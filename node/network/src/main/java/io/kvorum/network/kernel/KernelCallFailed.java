package io.kvorum.network.kernel;

import io.kvorum.model.EnvironmentFailed;

/** The kernel rejected an operation on a socket. */
public final class KernelCallFailed extends EnvironmentFailed {
    private static final int EPERM = 1;
    private static final int ENODEV = 19;
    private static final int ENETDOWN = 100;

    /** @param errno as in errno.h */
    public KernelCallFailed(String attempt, int errno) {
        super("%s failed: %s".formatted(attempt, reason(errno)));
    }

    private static String reason(int errno) {
        return switch (errno) {
            case EPERM -> "this requires root, or CAP_NET_ADMIN and CAP_NET_RAW";
            case ENODEV -> "the interface no longer exists";
            case ENETDOWN -> "the interface is down";
            default -> "errno " + errno;
        };
    }
}
