package io.kvorum.backups.restore;

import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.node.SiteInventory;
import io.kvorum.replication.Copy;
import io.kvorum.replication.CopyReport;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.VolumeRecord;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.supervisor.ClusterApi;
import java.io.IOException;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Provides the copies into which a replicated volume is restored. Unlike a directory, they need their PersistentVolume before the download. Thread-safe. */
record ReplicatedDestination(ClusterApi api, LocalVolume volume) {
    private static final String VOLUMES = "/api/v1/persistentvolumes";

    /**
     * Requests new copies on the request's node if the volume does not exist or has lost its data. Copies on absent nodes are then no longer part
     * of it, but are not deleted.
     *
     * @return the node that mounts the volume
     */
    String prepare(RestoreRequest request, SiteInventory site) throws IOException {
        Optional<ObjectNode> live = api.find(path());
        ReplicatedVolume existing = live.flatMap(ReplicatedVolume::of).orElse(null);
        if (existing != null) {
            VolumeRecord record = existing.record();
            if (hasData(record.owner(), existing, site)) {
                return record.owner().node();
            }
            Optional<Copy> peer = record.peer();
            if (peer.isPresent()
                    && hasData(peer.get(), existing, site)
                    && request.options().existing() != NodeJob.Existing.REPLACE) {
                throw new BackupFailed("node %s still has a copy; use it with k3s volume promote, or add --replace"
                        .formatted(peer.get().node()));
            }
        }
        ObjectNode object = live.orElseGet(volume::json);
        object.withObject("/metadata/annotations")
                .put(ReplicatedVolume.FILL_ON, request.node())
                .remove(ReplicatedVolume.RECORD);
        if (!(live.isPresent() ? api.replace(path(), object) : api.create(VOLUMES, object))) {
            throw new IOException("the volume has just changed; try again");
        }
        return request.node();
    }

    void complete() throws IOException {
        ObjectNode patch = JsonMapper.shared().createObjectNode();
        patch.withObject("/metadata/annotations").putNull(ReplicatedVolume.FILL_ON);
        api.patch(path(), patch);
    }

    /** Deletes the volume of a failed restore that was to create its claim. */
    void deleteIfIncomplete() throws IOException {
        if (api.find(path())
                .filter(live -> live.at("/metadata/annotations").has(ReplicatedVolume.FILL_ON)
                        && !live.at("/spec/claimRef").has("uid"))
                .isPresent()) {
            api.delete(path());
        }
    }

    private static boolean hasData(Copy copy, ReplicatedVolume existing, SiteInventory site) throws IOException {
        return !copy.revoked()
                && site.isReady(copy.node())
                && existing.report(copy.id()).activity() != CopyReport.Activity.MISSING;
    }

    private String path() {
        return VOLUMES + "/" + volume.volume().name();
    }
}
