package io.kvorum.etcdctl.wire;

/** Thrown when the connection cannot be set up or authenticated. */
public final class ConnectionException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The stage at which the connection failed. */
    public enum Stage {
        FILES,
        AUTHENTICATION
    }

    private final Stage stage;

    ConnectionException(Stage stage, String message) {
        super(message);
        this.stage = stage;
    }

    public Stage stage() {
        return stage;
    }
}
