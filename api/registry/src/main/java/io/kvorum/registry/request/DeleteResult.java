package io.kvorum.registry.request;

import io.kvorum.registry.cache.StoredObject;

/**
 * Result of a delete.
 *
 * @param object its last state, or its current state while it is terminating
 * @param isGone false while finalizers or a grace period delay the removal
 */
public record DeleteResult(StoredObject object, boolean isGone) {}
