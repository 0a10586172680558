package io.kvorum.scheduler;

/**
 * One attempt to schedule a pod. The times are from {@link System#nanoTime}.
 *
 * @param number counts from 1
 * @param queuedNanos the time at which the pod first entered the queue
 */
public record SchedulingAttempt(int number, long queuedNanos, long startNanos) {}
