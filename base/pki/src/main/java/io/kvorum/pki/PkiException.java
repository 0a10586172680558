package io.kvorum.pki;

import java.nio.file.Path;

/** An invalid key or certificate. The message names the file and the remedy. */
public final class PkiException extends RuntimeException {
    public PkiException(Path file, String problem) {
        super(file + ": " + problem);
    }

    public PkiException(Path file, String problem, Throwable cause) {
        super(file + ": " + problem, cause);
    }

    public PkiException(String problem, Throwable cause) {
        super(problem, cause);
    }

    public PkiException(String problem) {
        super(problem);
    }
}
