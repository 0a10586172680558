package io.kvorum.registry.request;

import io.kvorum.registry.cache.StoredObject;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * An object that was read.
 *
 * @param staleSince since when this replica may have missed changes; null when it is current
 */
public record GetResult(StoredObject object, @Nullable Instant staleSince) {}
