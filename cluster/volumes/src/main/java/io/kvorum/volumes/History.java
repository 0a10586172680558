package io.kvorum.volumes;

import io.kvorum.model.Revision;
import java.util.Optional;

/**
 * A point in the datastore's history. Each write of a record stores one, so that a record that may be outdated is recognized.
 *
 * @param clusterId changes at a cluster reset; 0 on a server without embedded etcd
 */
public record History(long clusterId, long revision) {

    /** @param uid of the PersistentVolume, which changes when that is created again from YAML */
    record Stamp(String uid, long clusterId, long revision) {}

    boolean continues(Stamp stamp, String uid) {
        return uid.equals(stamp.uid())
                && (clusterId == 0 || stamp.clusterId() == 0 || clusterId == stamp.clusterId())
                && Math.abs(revision - stamp.revision()) < Revision.RESTORE_JUMP;
    }

    Stamp stamp(String uid, Optional<Stamp> previous) {
        return new Stamp(
                uid, clusterId != 0 ? clusterId : previous.map(Stamp::clusterId).orElse(0L), revision);
    }
}
