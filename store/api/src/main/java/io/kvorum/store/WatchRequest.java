package io.kvorum.store;

import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;

/**
 * The parameters of a watch.
 *
 * @param start the first revision to deliver; {@link Revision#ZERO} means only future changes
 * @param wantsPrevious whether events include the previous key-value
 */
public record WatchRequest(KeyRange range, Revision start, boolean wantsPrevious) {}
