package io.kvorum.backups.state;

import io.kvorum.backups.repository.Misfit;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.membership.SharedRecord;
import io.kvorum.store.Store;
import java.util.Map;

/**
 * The devices on which a target has stored each volume, and the volumes for which it has no space. Both maps are by volume name.
 */
public record Placements(Map<String, Placement> stored, Map<String, Misfit> misfits) {
    public static final Placements NONE = new Placements(Map.of(), Map.of());

    /**
     * The place of a volume's newest backup.
     *
     * @param node that had the volume
     * @param server that stores the backup; empty for a bucket
     * @param holder distinguishes the hosts that have had that server's name
     * @param isApart false if the backup is on the volume's own drive
     * @param misses the consecutive backups that stayed on that drive although another server was Ready
     */
    public record Placement(String node, String server, String holder, boolean isApart, int misses) {
        /** A restore may have moved the volume to the server that has its backup. */
        public boolean isApartOn(String currentNode) {
            return currentNode.equals(node) ? isApart : !currentNode.equals(server);
        }
    }

    public static SharedRecord<Placements> in(Store store, BackupTarget target) {
        return BackupRecords.of(store, "placements", target, Placements.class, NONE);
    }
}
