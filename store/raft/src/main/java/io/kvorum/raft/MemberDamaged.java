package io.kvorum.raft;

import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A file of this member is missing or damaged. The member may have lost a vote or acknowledged entries, so it must not take part in its
 * cluster under its present ID. The message names no remedy, because that depends on whether the member has peers.
 */
public class MemberDamaged extends RuntimeException {
    private static final int MAX_CAUSES = 16;

    private final transient Path file;
    private final String reason;

    public MemberDamaged(Path file, String reason) {
        this(file, reason, null);
    }

    public MemberDamaged(Path file, String reason, @Nullable Throwable cause) {
        super("%s is damaged: %s".formatted(file, reason), cause);
        this.file = file;
        this.reason = reason;
    }

    /** Finds the damage in a failure or its causes. */
    public static Optional<MemberDamaged> in(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++, cause = cause.getCause()) {
            if (cause instanceof MemberDamaged damage) {
                return Optional.of(damage);
            }
        }
        return Optional.empty();
    }

    /** The damaged or missing file, or its directory if the name of the file is unknown. */
    public Path file() {
        return file;
    }

    public String reason() {
        return reason;
    }
}
