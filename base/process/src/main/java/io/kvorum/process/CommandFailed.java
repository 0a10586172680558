package io.kvorum.process;

import io.kvorum.model.EnvironmentFailed;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** An external command failed. */
public final class CommandFailed extends EnvironmentFailed {
    private final String reason;
    private final boolean isTimeout;
    private final CompletableFuture<?> end;

    CommandFailed(List<String> words, String reason) {
        this(words, reason, false, CompletableFuture.completedFuture(null));
    }

    /** @param end completes when the killed process has exited */
    CommandFailed(List<String> words, String reason, boolean isTimeout, CompletableFuture<?> end) {
        super("command " + String.join(" ", words) + " " + reason);
        this.reason = reason;
        this.isTimeout = isTimeout;
        this.end = end;
    }

    /** Returns the message without the command and its arguments, such as "was interrupted". */
    public String reason() {
        return reason;
    }

    public boolean isTimeout() {
        return isTimeout;
    }

    /** Waits until the process has exited. A process blocked on some file systems cannot be killed. */
    public void awaitEnd() {
        end.join();
    }
}
