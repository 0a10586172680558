package io.kvorum.network;

import io.kvorum.model.EnvironmentFailed;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** An external command failed. */
public final class CommandFailed extends EnvironmentFailed {
    private final CompletableFuture<?> end;

    CommandFailed(List<String> words, String what) {
        this(words, what, CompletableFuture.completedFuture(null));
    }

    /** @param end completes when the killed process has exited */
    CommandFailed(List<String> words, String what, CompletableFuture<?> end) {
        super("command " + String.join(" ", words) + " " + what);
        this.end = end;
    }

    /** Waits until the process has exited. A process blocked on some file systems cannot be killed. */
    public void awaitEnd() {
        end.join();
    }
}
