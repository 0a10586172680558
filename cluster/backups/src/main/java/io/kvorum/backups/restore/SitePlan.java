package io.kvorum.backups.restore;

import io.kvorum.backups.repository.BackupHistory;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.BackupRetention;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.backups.state.BackupRecords;
import io.kvorum.backups.state.WriterRecord;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.certificates.TokenConfirmation;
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
import io.kvorum.snapshots.restore.RestoredNodes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;

/**
 * The backup that a site restore uses, and the requests for its volumes.
 *
 * @param missing the claims that have no data in this backup or an earlier one
 * @param notes what the operator should know before the restore
 */
public record SitePlan(
        BackupManifest backup,
        List<RestoreRequest> requests,
        List<String> missing,
        List<String> notes,
        boolean isDrill) {
    /**
     * The arguments of the command.
     *
     * @param name empty for the newest backup
     * @param nodes the new node for the volumes of an old one
     * @param allowsLive true to use each volume's newest copy, even if an earlier one is consistent
     * @param waitsForNodes true if the site's other hosts may still exist
     */
    public record Order(
            String name,
            Map<String, String> nodes,
            boolean replaces,
            boolean allowsLive,
            boolean waitsForNodes,
            boolean isDrill) {}

    /** @param backups newest first */
    public static SitePlan of(BackupTarget target, List<BackupManifest> backups, Order order) {
        BackupManifest backup = select(target, backups, order.name());
        for (String node : order.nodes().keySet()) {
            if (backup.volumes().stream()
                    .noneMatch(volume -> volume.source().node().equals(node))) {
                throw new BackupFailed("--map: the backup has no volume on a node named " + node);
            }
        }
        BackupHistory history = BackupHistory.until(backups, backup);
        List<BackupManifest> line = history.line();
        var plan = new SitePlan(backup, new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), order.isDrill());
        for (SavedVolume volume : backup.volumes()) {
            if (order.isDrill() && volume.source().volume().isShared()) {
                plan.notes.add("note: the drill does not restore %s, because the site uses the same share"
                        .formatted(volume.claim()));
            } else {
                plan.source(volume, line, order)
                        .ifPresentOrElse(
                                from -> plan.add(target, from, volume, order), () -> plan.missing.add(volume.claim()));
            }
        }
        history.losses()
                .forEach(loss -> plan.notes.add(
                        "note: %s; to get that copy, restore it afterwards with --claim".formatted(loss.describe())));
        backup.unsaved()
                .forEach(claim ->
                        plan.notes.add("note: no backup saves the kind of volume that %s has".formatted(claim)));
        return plan;
    }

    private Optional<BackupManifest> source(SavedVolume volume, List<BackupManifest> line, Order order) {
        if (volume.source().excluded()) {
            return Optional.of(backup);
        }
        Optional<BackupManifest> newest = BackupRetention.newestWith(line, volume.name(), SavedVolume::hasData);
        Optional<BackupManifest> best = BackupRetention.bestWith(line, volume.name());
        if (order.allowsLive() || best.equals(newest)) {
            return newest;
        }
        notes.add("note: %s has a newer copy of %s that may be inconsistent; add --allow-live to use it"
                .formatted(newest.orElseThrow().name(), volume.claim()));
        return best;
    }

    private void add(BackupTarget target, BackupManifest from, SavedVolume volume, Order order) {
        SavedVolume saved = from.volume(volume.name()).orElseThrow();
        boolean hasData = !volume.source().excluded();
        requests.add(RestoreRequest.of(
                RestoreRequest.Source.of(target, from, saved),
                volume.source().withOrigin(saved.source().origin()),
                order.nodes().getOrDefault(volume.source().node(), ""),
                new RestoreRequest.Options(
                        order.replaces() && hasData ? NodeJob.Existing.REPLACE : NodeJob.Existing.KEEP,
                        false,
                        true,
                        hasData,
                        order.waitsForNodes())));
    }

    private static BackupManifest select(BackupTarget target, List<BackupManifest> backups, String name) {
        // The newest backup may be that of an empty cluster, which was installed by mistake after the loss.
        if (name.isEmpty()
                && backups.stream().map(BackupManifest::cluster).distinct().count() > 1) {
            throw new BackupFailed(
                    "%s has backups of several clusters; name one from k3s backup list".formatted(target));
        }
        List<BackupManifest> heads = BackupHistory.heads(backups);
        if (name.isEmpty() && heads.size() > 1) {
            throw new BackupFailed(
                    "several copies of the cluster have written to %s at the same time; name the backup to restore. Their newest are %s"
                            .formatted(
                                    target,
                                    heads.stream()
                                            .map(head -> "%s (%s, %s)"
                                                    .formatted(
                                                            head.name(),
                                                            head.time(),
                                                            head.writer().describe()))
                                            .collect(Collectors.joining(" and "))));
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
     *
     * @param isSupplied true if the operator has given the current token to the command
     */
    public void writeSnapshot(Path original, Path copy, String oldPassword, String password, boolean isSupplied) {
        try (SnapshotFile snapshot = SnapshotFile.open(original)) {
            SnapshotWriter.write(
                    copy,
                    (bucket, visitor) -> snapshot.scan(
                            bucket,
                            (key, value) -> visitor.visit(
                                    key,
                                    bucket == EtcdBucket.KEY
                                            ? edit(value, oldPassword, password, isSupplied)
                                            : value)));
        }
    }

    private Bytes edit(Bytes record, String oldPassword, String password, boolean isSupplied) {
        KeyValue item = RecordCodec.decode(record);
        String key = item.key().bytes().utf8();
        if (item.value().length() == 0) {
            return record;
        }
        if (key.equals(TokenConfirmation.KEY)) {
            return isSupplied ? encode(item, key, TokenConfirmation.confirmedValue(password)) : record;
        }
        if (key.startsWith(BackupRecords.PREFIX) && !key.equals(BackupRecords.PREFIX + WriterRecord.NAME)) {
            return encode(
                    item,
                    key,
                    key.equals(BackupRecords.PREFIX + RestoreQueue.NAME)
                            ? JsonMapper.shared().writeValueAsString(new RestoreQueue(requests))
                            : "null");
        }
        if (isDrill && RestoredNodes.isNode(key)) {
            return RecordCodec.encode(new KeyValue(
                    item.key(),
                    RestoredNodes.withoutAddresses(item.value()),
                    item.created(),
                    item.modified(),
                    item.version(),
                    item.lease()));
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
