package io.kvorum.pki;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** An invalid key or certificate. The message names the file and the remedy. */
public final class PkiException extends RuntimeException {
    private final String problem;

    public PkiException(Path file, String problem) {
        this(file + ": " + problem);
    }

    public PkiException(Path file, String problem, Throwable cause) {
        this(file + ": " + problem, cause);
    }

    PkiException(Path file, String problem, String remedy, @Nullable Throwable cause) {
        super("%s: %s; %s".formatted(file, problem, remedy), cause);
        this.problem = file + ": " + problem;
    }

    public PkiException(String problem, Throwable cause) {
        super(problem, cause);
        this.problem = problem;
    }

    public PkiException(String problem) {
        super(problem);
        this.problem = problem;
    }

    /** Returns the message without the remedy, for callers that replace the file themselves. */
    public String problem() {
        return problem;
    }
}
