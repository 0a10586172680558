package io.kvorum.controllers.garbagecollector;

import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * A cache of the owners that the server most recently confirmed as deleted, which saves one request per dependent. UIDs are never
 * reused. Thread-safe.
 */
final class AbsentOwners {
    private static final int REMEMBERED = 500;

    private record Owner(String path, String uid) {}

    private final SequencedSet<Owner> owners = new LinkedHashSet<>();

    synchronized boolean contains(String path, String uid) {
        return owners.contains(new Owner(path, uid));
    }

    synchronized void add(String path, String uid) {
        if (owners.add(new Owner(path, uid)) && owners.size() > REMEMBERED) {
            owners.removeFirst();
        }
    }
}
