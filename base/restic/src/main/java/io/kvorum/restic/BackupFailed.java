package io.kvorum.restic;

import io.kvorum.model.EnvironmentFailed;
import java.io.IOException;

/** A failure of a backup or restore that an immediate retry would not correct. The message is for an administrator. */
public final class BackupFailed extends EnvironmentFailed {
    public BackupFailed(String message) {
        super(message);
    }

    public BackupFailed(String message, Throwable cause) {
        super(message, cause);
    }

    /** Describes any failure in one line of limited length. */
    public static String describe(Throwable failure) {
        boolean isComplete = failure.getClass().getName().startsWith("io.kvorum.")
                || failure instanceof IllegalArgumentException
                || failure.getClass() == IOException.class;
        return oneLine(isComplete ? String.valueOf(failure.getMessage()) : failure.toString());
    }

    /** Makes text from a pod or a node safe for terminals and logs. */
    public static String oneLine(String text) {
        String line = text.replaceAll("[\\p{Cc}\\s]+", " ").strip();
        return line.substring(0, Math.min(line.length(), 400));
    }

    /** Returns true if a disk has rejected data. Only the message tells, because the disk may be another server's. */
    public static boolean isForSpace(Throwable failure) {
        return describe(failure).contains(" is too full");
    }
}
