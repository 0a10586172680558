package io.kvorum.backups.restore;

import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.BackupRetention;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.backups.state.SharedRecord;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.storage.RecordCodec;
import io.kvorum.pki.BootstrapCipher;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.snapshot.EtcdBucket;
import io.kvorum.snapshot.SnapshotFile;
import io.kvorum.snapshot.SnapshotWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;

/**
 * The backup that a site restore uses, and the requests for its volumes.
 *
 * @param missing the claims that have no data in this backup or an earlier one
 */
public record SitePlan(BackupManifest backup, List<RestoreRequest> requests, List<String> missing) {
    /**
     * @param backups newest first
     * @param name empty for the newest
     * @param nodes the new node for the volumes of an old one
     */
    public static SitePlan of(
            BackupTarget target,
            List<BackupManifest> backups,
            String name,
            Map<String, String> nodes,
            boolean replaces) {
        BackupManifest backup = select(target, backups, name);
        for (String node : nodes.keySet()) {
            if (backup.volumes().stream()
                    .noneMatch(volume -> volume.source().node().equals(node))) {
                throw new BackupFailed("--map: the backup has no volume on a node named " + node);
            }
        }
        List<BackupManifest> usable = backups.stream()
                .dropWhile(each -> !each.equals(backup))
                .filter(each -> each.cluster().equals(backup.cluster()))
                .toList();
        var plan = new SitePlan(backup, new ArrayList<>(), new ArrayList<>());
        for (SavedVolume volume : backup.volumes()) {
            boolean isExcluded = volume.source().excluded();
            Optional<BackupManifest> source = isExcluded
                    ? Optional.of(backup)
                    : BackupRetention.newestWith(usable, volume.name(), SavedVolume::hasGoodData)
                            .or(() -> BackupRetention.newestWith(usable, volume.name(), SavedVolume::hasData));
            var options = new RestoreRequest.Options(
                    replaces && !isExcluded ? NodeJob.Existing.REPLACE : NodeJob.Existing.KEEP, false, true);
            source.ifPresentOrElse(
                    from -> plan.requests.add(RestoreRequest.of(
                            RestoreRequest.Source.of(
                                    target, from, from.volume(volume.name()).orElseThrow()),
                            volume.source(),
                            nodes.getOrDefault(volume.source().node(), ""),
                            options)),
                    () -> plan.missing.add(volume.claim()));
        }
        return plan;
    }

    private static BackupManifest select(BackupTarget target, List<BackupManifest> backups, String name) {
        // The newest backup may be that of an empty cluster, which was installed by mistake after the loss.
        if (name.isEmpty()
                && backups.stream().map(BackupManifest::cluster).distinct().count() > 1) {
            throw new BackupFailed(
                    "%s has backups of several clusters; name one from k3s backup list".formatted(target));
        }
        BackupManifest backup = backups.stream()
                .filter(each -> name.isEmpty() || each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new BackupFailed(
                        "%s has no backup %s".formatted(target, name).strip()));
        if (!backup.datastore()) {
            throw new BackupFailed(
                    "the cluster has an external datastore; restore that with its own tools, start the servers, and use --node");
        }
        return backup;
    }

    /**
     * Copies the backup's snapshot with the requests in it, so that no cluster can exist without them. The bootstrap data is encrypted
     * with the current token, so that restoring an old backup does not undo a token rotation.
     */
    public void writeSnapshot(Path original, Path copy, String oldPassword, String password) {
        try (SnapshotFile snapshot = SnapshotFile.open(original)) {
            SnapshotWriter.write(
                    copy,
                    (bucket, visitor) -> snapshot.scan(
                            bucket,
                            (key, value) -> visitor.visit(
                                    key, bucket == EtcdBucket.KEY ? edit(value, oldPassword, password) : value)));
        }
    }

    private Bytes edit(Bytes record, String oldPassword, String password) {
        KeyValue item = RecordCodec.decode(record);
        String key = item.key().bytes().utf8();
        if (item.value().length() == 0) {
            return record;
        }
        if (key.startsWith(SharedRecord.PREFIX)) {
            return encode(
                    item,
                    key,
                    key.equals(SharedRecord.PREFIX + RestoreQueue.NAME)
                            ? JsonMapper.shared().writeValueAsString(new RestoreQueue(requests))
                            : "null");
        }
        if (!password.equals(oldPassword) && key.equals(BootstrapCipher.storageKey(oldPassword))) {
            byte[] plain = BootstrapCipher.decrypt(oldPassword, item.value().utf8())
                    .orElseThrow(() -> new BackupFailed("the backup's bootstrap data is damaged"));
            return encode(item, BootstrapCipher.storageKey(password), BootstrapCipher.encrypt(password, plain));
        }
        return record;
    }

    private static Bytes encode(KeyValue item, String key, String value) {
        return RecordCodec.encode(new KeyValue(
                Key.of(key), Bytes.utf8(value), item.created(), item.modified(), item.version(), item.lease()));
    }
}
