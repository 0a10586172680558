package io.kvorum.scheduler;

/** The number of pending pods in each state, named as upstream's queues. */
public record PendingPods(int active, int backoff, int unschedulable, int gated) {
    public static final PendingPods NONE = new PendingPods(0, 0, 0, 0);
}
