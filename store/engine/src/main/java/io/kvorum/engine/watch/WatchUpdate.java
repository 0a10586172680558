package io.kvorum.engine.watch;

import io.kvorum.model.Revision;
import io.kvorum.store.WatchBatch;

/** An update from one watch of a group, with the owner of that watch. */
public sealed interface WatchUpdate<T> {
    T reader();

    /** Events, or a progress notification. */
    record Happened<T>(T reader, WatchBatch batch) implements WatchUpdate<T> {}

    /** The watch was cancelled because its revision was compacted; the client must relist. */
    record Overtaken<T>(T reader, Revision compacted) implements WatchUpdate<T> {}
}
