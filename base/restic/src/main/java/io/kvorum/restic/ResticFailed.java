package io.kvorum.restic;

import io.kvorum.model.EnvironmentFailed;

/** A failure that restic reported although its repository's files were available. */
public final class ResticFailed extends EnvironmentFailed {
    private static final int FATAL = 1;
    private static final int NO_REPOSITORY = 10;
    static final int CRASHED = 2;
    public static final int INCOMPLETE = 3;
    public static final int LOCKED = 11;
    public static final int WRONG_PASSWORD = 12;

    private final int exitCode;

    ResticFailed(String command, int exitCode, String errors) {
        super("restic %s failed with exit code %d: %s".formatted(command, exitCode, errors));
        this.exitCode = exitCode;
    }

    public int exitCode() {
        return exitCode;
    }

    /** Returns false if restic was killed or ran out of memory. */
    public boolean isAboutRepository() {
        return exitCode == FATAL || exitCode == NO_REPOSITORY || exitCode == WRONG_PASSWORD;
    }
}
