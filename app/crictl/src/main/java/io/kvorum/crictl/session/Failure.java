package io.kvorum.crictl.session;

/** A failure of a command, or of the process that it ran in a container. crictl exits with its code. */
public final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int exitCode;

    public Failure(String text) {
        this(1, text);
    }

    /** Exits with this code. An empty message is not printed, because the command has already reported the error. */
    public Failure(int exitCode, String text) {
        super(text, null, false, false);
        this.exitCode = exitCode;
    }

    public int exitCode() {
        return exitCode;
    }

    public String text() {
        return String.valueOf(getMessage());
    }
}
