package io.kvorum.kubelet.node;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.SortedMap;

/**
 * Says when a Node's changed annotations are to be written: at once, but not again for a while, for a program that opens a port for
 * each question it asks would change them all the time. One thread.
 */
final class AnnotationChanges {
    private static final Duration PAUSE = Duration.ofSeconds(30);
    /** The kernel takes milliseconds to write down all sockets, which is too much for each look at the node's health. */
    private static final Duration LOOK = Duration.ofSeconds(10);

    private SortedMap<String, String> known = Collections.emptySortedMap();
    private Instant writtenAt = Instant.EPOCH;
    private Instant lookedAt = Instant.EPOCH;

    /** The Node was registered with these. */
    void registered(SortedMap<String, String> annotations) {
        known = annotations;
    }

    /** Whether it is time to find out what they are; whoever asks does so then. */
    boolean isLookDue(Instant now) {
        boolean isRecent =
                !now.isBefore(lookedAt) && now.isBefore(lookedAt.plus(LOOK)); // the clock may have been set back
        if (!isRecent) {
            lookedAt = now;
        }
        return !isRecent;
    }

    boolean areDue(SortedMap<String, String> annotations, Instant now) {
        return !annotations.equals(known) && !writtenAt.plus(PAUSE).isAfter(now);
    }

    void written(SortedMap<String, String> annotations, Instant now) {
        known = annotations;
        writtenAt = now;
    }
}
