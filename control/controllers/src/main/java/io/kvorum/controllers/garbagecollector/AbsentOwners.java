package io.kvorum.controllers.garbagecollector;

import java.util.LinkedHashSet;
import java.util.SequencedSet;

/** The owners that the server most recently confirmed as gone, so that not each dependent asks again. UIDs never return. Thread-safe. */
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
