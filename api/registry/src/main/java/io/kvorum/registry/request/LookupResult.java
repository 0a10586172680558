package io.kvorum.registry.request;

import io.kvorum.registry.cache.StoredObject;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Result of looking up an object.
 *
 * @param object empty when there is none
 * @param staleSince since when this replica may have missed changes; null when it is current
 */
public record LookupResult(
        Optional<StoredObject> object, @Nullable Instant staleSince) {}
