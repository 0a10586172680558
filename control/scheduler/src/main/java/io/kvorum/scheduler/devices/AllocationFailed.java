package io.kvorum.scheduler.devices;

/** An error that prevents device allocation. The message appears in the events of the claim's pods. */
public final class AllocationFailed extends RuntimeException {
    private static final long serialVersionUID = 1;

    public AllocationFailed(String message) {
        super(message);
    }
}
