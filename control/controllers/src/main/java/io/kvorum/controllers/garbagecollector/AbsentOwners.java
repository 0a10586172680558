package io.kvorum.controllers.garbagecollector;

import io.kvorum.client.ObjectKey;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/** A bounded set of the owners that the server most recently confirmed as deleted. UIDs are never reused. Thread-safe. */
final class AbsentOwners {
    private static final int REMEMBERED = 500;

    /** An owner in any version of its kind. */
    record Owner(String group, String kind, ObjectKey key, String uid) {
        Owner atClusterScope() {
            return new Owner(group, kind, ObjectKey.ofCluster(key.name()), uid);
        }
    }

    private final SequencedSet<Owner> owners = new LinkedHashSet<>();

    synchronized boolean contains(Owner owner) {
        return owners.contains(owner);
    }

    synchronized void add(Owner owner) {
        if (owners.add(owner) && owners.size() > REMEMBERED) {
            owners.removeFirst();
        }
    }

    synchronized void clear() {
        owners.clear();
    }
}
