package io.kvorum.client;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Tracks the open response bodies of a client and its derived clients, so that closing the client stops their threads. Thread-safe. */
final class OpenBodies {
    private final Set<InProcessBody> bodies = ConcurrentHashMap.newKeySet();

    void add(InProcessBody body) {
        bodies.add(body);
    }

    void remove(InProcessBody body) {
        bodies.remove(body);
    }

    void cancelAll() {
        bodies.forEach(InProcessBody::cancel);
    }
}
