package io.kvorum.store;

import io.kvorum.model.Revision;
import io.kvorum.mvcc.Event;
import java.util.List;

/**
 * All matching events of one or more revisions, in order. A revision is never split between batches.
 *
 * @param upTo all events up to and including this revision have been delivered; a batch without events is a progress notification
 */
public record WatchBatch(Revision upTo, List<Event> events) {
    public WatchBatch {
        events = List.copyOf(events);
    }
}
