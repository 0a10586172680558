package io.kvorum.etcdctl.session;

/** A failed run: an exit code and an optional message for standard error. */
public final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The exit codes of upstream etcdctl. */
    public enum Code {
        ERROR(1),
        BAD_CONNECTION(2),
        INVALID_INPUT(3),
        BAD_FEATURE(4),
        INTERRUPTED(5),
        IO(6),
        BAD_ARGUMENTS(128);

        private final int number;

        Code(int number) {
            this.number = number;
        }

        public int number() {
            return number;
        }
    }

    private final int exitCode;

    public Failure(Code code, String message) {
        this(code.number(), message);
    }

    private Failure(int exitCode, String message) {
        super(message, null, false, false);
        this.exitCode = exitCode;
    }

    public static Failure badArguments(String message) {
        return new Failure(Code.BAD_ARGUMENTS, message);
    }

    public static Failure error(String message) {
        return new Failure(Code.ERROR, message);
    }

    /** A failure that was already reported. */
    public static Failure silent(int exitCode) {
        return new Failure(exitCode, "");
    }

    public int exitCode() {
        return exitCode;
    }

    /** The message; empty if the failure was already reported. */
    public String text() {
        return String.valueOf(getMessage());
    }
}
