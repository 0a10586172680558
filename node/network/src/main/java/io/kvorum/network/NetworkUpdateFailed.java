package io.kvorum.network;

/**
 * A failed update of this node's rules, routes or addresses, which its task expects and retries. It wraps any exception of the update,
 * because all nodes compute their rules from the same objects: otherwise one object could make every node not Ready.
 */
public final class NetworkUpdateFailed extends Exception {
    public NetworkUpdateFailed(String message) {
        super(message);
    }

    public NetworkUpdateFailed(String message, RuntimeException cause) {
        super(message + ": " + describe(cause), cause);
    }

    /** An exception of the JDK may be a bug, so it is described with its type and origin. */
    private static String describe(RuntimeException cause) {
        if (cause.getClass().getName().startsWith("java.")) {
            for (StackTraceElement frame : cause.getStackTrace()) {
                if (frame.getClassName().startsWith("io.kvorum.")) {
                    return "%s (%s:%d)".formatted(cause, frame.getFileName(), frame.getLineNumber());
                }
            }
        }
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }
}
