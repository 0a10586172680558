package io.kvorum.store;

/**
 * A fencing token: the term in which a leader was elected. A fenced write fails with {@link StoreException.Deposed} once that term has
 * ended.
 */
public record Fence(long term) {}
