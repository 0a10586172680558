package io.kvorum.controllers.volume;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The UIDs of the most recently deleted claims. The volume of such a claim may not exist yet, or may not be in the phase Bound yet.
 * Thread-safe.
 */
final class DeletedClaims {
    private static final int KNOWN = 1000;

    private final Set<String> uids = new LinkedHashSet<>();

    synchronized void add(PersistentVolumeClaim claim) {
        uids.add(claim.getMetadata().getUid());
        if (uids.size() > KNOWN) {
            uids.remove(uids.iterator().next());
        }
    }

    synchronized boolean contains(String uid) {
        return uids.contains(uid);
    }
}
