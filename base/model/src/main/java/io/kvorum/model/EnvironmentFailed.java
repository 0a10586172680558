package io.kvorum.model;

/** A failure of the node's environment, such as a command, a mount or the container runtime. It is not a bug, so the caller retries. */
public abstract class EnvironmentFailed extends RuntimeException {
    protected EnvironmentFailed(String message) {
        super(message);
    }

    protected EnvironmentFailed(String message, Throwable cause) {
        super(message, cause);
    }
}
