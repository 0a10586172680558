package io.kvorum.store;

import io.kvorum.model.Key;

/** A key whose presence stops the store; see {@link Store#stopIfPresent}. */
public record StopKey(Key key, String reason) {}
