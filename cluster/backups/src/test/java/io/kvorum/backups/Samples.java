package io.kvorum.backups;

import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.restic.job.VolumeResult;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Manifests and volumes for tests. Stateless. */
final class Samples {
    static final Instant NOW = Instant.parse("2027-01-10T12:00:00Z");

    private Samples() {}

    static LocalVolume volume(String name) {
        return new LocalVolume(
                new NodeJob.Volume(name, "shop", name, "/storage/" + name, false, 1, false),
                "h1",
                "{}",
                Map.of(),
                Map.of(),
                false,
                NOW);
    }

    static SavedVolume frozen(String name) {
        return new SavedVolume(
                volume(name),
                "volumes/" + name,
                "password",
                NOW,
                new VolumeResult(name, "a".repeat(64), VolumeResult.FROZEN, 1, 0, "", null, ""));
    }

    static SavedVolume inconsistent(String name) {
        return frozen(name)
                .with(new VolumeResult(name, "b".repeat(64), VolumeResult.LIVE, 1, 0, "the hook failed", null, ""));
    }

    static SavedVolume live(String name) {
        return inconsistent(name).with(inconsistent(name).result().withError(""));
    }

    static SavedVolume failed(String name) {
        return frozen(name).failed("the node is down");
    }

    static BackupManifest backup(int sequence, long slot, SavedVolume... volumes) {
        return new BackupManifest(
                BackupManifest.FORMAT, "b" + sequence, "cluster", sequence, NOW, slot, true, List.of(volumes), null);
    }
}
