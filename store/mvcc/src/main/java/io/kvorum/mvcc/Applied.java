package io.kvorum.mvcc;

import io.kvorum.model.Revision;
import java.util.List;

/**
 * The result of applying a command.
 *
 * @param revision the store's revision afterwards
 * @param events the changes, all at {@code revision}; empty if no key changed
 */
public record Applied(Revision revision, Outcome outcome, List<Event> events) {
    public Applied {
        events = List.copyOf(events);
    }
}
