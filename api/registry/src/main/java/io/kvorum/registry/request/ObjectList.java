package io.kvorum.registry.request;

import io.kvorum.model.Revision;
import io.kvorum.registry.cache.ObjectPages;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A list as of one revision.
 *
 * @param items read from the store on demand; used by one thread
 * @param continuation token of the next page; empty when this is the last
 * @param remaining how many objects are on the pages to come; null when unknown
 * @param staleSince since when this replica may have missed changes; null when it has not
 * @param unreadable the paths ({@code namespace/name}, or {@code name}) of objects that are left out since they cannot be read
 */
public record ObjectList(
        ObjectPages items,
        Revision revision,
        String continuation,
        @Nullable Long remaining,
        @Nullable Instant staleSince,
        List<String> unreadable) {
    public ObjectList {
        unreadable = List.copyOf(unreadable);
    }
}
