package io.kvorum.network;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A program of the operating system could not do its work. */
public final class CommandFailed extends RuntimeException {
    private final List<String> words;
    private final CompletableFuture<?> end;

    CommandFailed(List<String> words, String what) {
        this(words, what, CompletableFuture.completedFuture(null));
    }

    /** @param end of a program that was killed */
    CommandFailed(List<String> words, String what, CompletableFuture<?> end) {
        super("command " + String.join(" ", words) + " " + what);
        this.words = List.copyOf(words);
        this.end = end;
    }

    public List<String> words() {
        return words;
    }

    /** Waits for as long as the program is there: some file systems let nobody end one that asks them. */
    public void awaitEnd() {
        end.join();
    }
}
