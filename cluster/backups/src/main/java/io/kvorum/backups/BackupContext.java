package io.kvorum.backups;

import io.kvorum.backups.kept.KeptVolume;
import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.node.NodeJobs;
import io.kvorum.backups.node.SiteInventory;
import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.repository.BackupHistory;
import io.kvorum.backups.repository.BackupKeys;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.DataLoss;
import io.kvorum.backups.repository.RepositorySetup;
import io.kvorum.backups.restore.RestoreQueue;
import io.kvorum.backups.restore.RestoreRequest;
import io.kvorum.backups.state.ConfirmedLosses;
import io.kvorum.backups.state.Placements;
import io.kvorum.backups.state.RestoredLosses;
import io.kvorum.backups.state.TargetState;
import io.kvorum.backups.state.WriterRecord;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.backups.storage.Location;
import io.kvorum.backups.storage.Targets;
import io.kvorum.certificates.BackupKeyRecord;
import io.kvorum.certificates.TokenConfirmation;
import io.kvorum.membership.SharedRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The components that all backup operations of one server share. Thread-safe. */
record BackupContext(
        BackupSettings settings,
        BackupServer server,
        Targets targets,
        SiteInventory site,
        NodeJobs jobs,
        RepositorySetup setup,
        Map<String, BackupManifest> manifests) {
    BackupKeys keys() throws IOException {
        String token = server.password().get();
        return new BackupKeys(token, BackupKeyRecord.obtain(server.store(), token));
    }

    BackupCatalogue open(BackupTarget target) throws IOException, InterruptedException {
        BackupKeys keys = keys();
        return BackupCatalogue.read(targets.open(target), keys, manifests);
    }

    BackupHistory history(BackupCatalogue catalogue) throws IOException {
        WriterRecord writer = WriterRecord.current(server.store());
        return BackupHistory.of(catalogue.backupsOf(server.clusterId()), writer.id(), writer.base(), server.now())
                .withConfirmed(ConfirmedLosses.in(server.store()).read().ids())
                .withHidden(catalogue.marks().keySet());
    }

    /** See {@link BackupCatalogue#prepare}. */
    void prepare(BackupCatalogue catalogue, Location location, BackupHistory history)
            throws IOException, InterruptedException {
        catalogue.prepare(location, setup, history, server.clusterId(), server.now());
    }

    /** Returns the losses in any target that the operator has neither restored nor confirmed. Needs no quorum. */
    List<DataLoss> openLosses() {
        List<DataLoss> all = settings.targets().stream()
                .map(target -> state(target).peek())
                .filter(state -> !state.losses().isEmpty())
                .flatMap(state -> {
                    RestoredLosses restored = RestoredLosses.in(server.store()).peek();
                    return state.losses().stream().filter(loss -> !restored.hasEnded(loss, state.savedAt()));
                })
                .toList();
        List<String> confirmed = all.isEmpty()
                ? List.of()
                : ConfirmedLosses.in(server.store()).peek().ids();
        return all.stream().filter(loss -> !confirmed.contains(loss.id())).toList();
    }

    /** Stops reporting the losses whose data these requests have brought back. */
    void endLosses(List<RestoreRequest> requests) {
        List<DataLoss> ended = settings.targets().stream()
                .flatMap(target -> state(target).read().losses().stream())
                .filter(loss -> requests.stream().anyMatch(request -> hasRestored(request, loss)))
                .toList();
        if (!ended.isEmpty()) {
            RestoredLosses.in(server.store()).update(restored -> restored.with(ended, server.now()));
        }
    }

    private static boolean hasRestored(RestoreRequest request, DataLoss loss) {
        // Kept data does not always record its origin.
        boolean isSameData = KeptVolume.isId(request.source().backup())
                || request.destination().origin().equals(loss.origin());
        return request.stage() == RestoreRequest.Stage.CLEAN_UP
                && request.error().isEmpty()
                && request.claim().equals(loss.claim())
                && isSameData
                && loss.isMadeUpBy(request.source().bytes());
    }

    /** Returns true if the default target cannot save the volume because its Node was deleted. That is no failure. Needs no quorum. */
    boolean isOrphan(BackupTarget target, LocalVolume volume) throws IOException {
        String node = volume.node();
        return settings.isDefault(target)
                && !volume.volume().isShared()
                && !node.isEmpty()
                && site.nodes().stream()
                        .noneMatch(each ->
                                each.name().equals(node) || each.hostName().equals(node));
    }

    /** Returns the volumes of which the target should get new copies. Needs no quorum. */
    List<LocalVolume> withoutOrphans(BackupTarget target, List<LocalVolume> volumes) throws IOException {
        List<LocalVolume> rest = new ArrayList<>();
        for (LocalVolume volume : volumes) {
            if (!isOrphan(target, volume)) {
                rest.add(volume);
            }
        }
        return rest;
    }

    /** Returns true if the last copy of the lost data never gives way in this target. */
    boolean protects(BackupTarget target, DataLoss loss) {
        return !settings.isDefault(target) || !loss.hasLapsed(server.now());
    }

    /**
     * Returns true if the default target had no volume at its last backup, and has none to save or waits for the end of an upgrade. Needs
     * no quorum.
     */
    boolean isAtRest(BackupTarget target) throws IOException {
        return settings.isDefault(target)
                && (site.volumes().stream()
                                .allMatch(volume -> volume.excluded() || !SecondCopies.hasSettled(volume, server.now()))
                        || site.hasOutdatedNode())
                && state(target).peek().volumes().isEmpty();
    }

    /** Returns the targets without the default one if it is at rest and was never written. Needs no quorum. */
    List<BackupTarget> targetsInUse() throws IOException {
        List<BackupTarget> used = new ArrayList<>();
        for (BackupTarget target : settings.targets()) {
            if (!isAtRest(target) || !state(target).peek().equals(TargetState.INITIAL)) {
                used.add(target);
            }
        }
        return used;
    }

    /** Returns true if the target's backups would outlast the site, but the token that opens them would not. Needs no quorum. */
    boolean lacksToken(BackupTarget target) {
        return !target.isPeers() && !isTokenKept();
    }

    boolean isTokenKept() {
        return tokenConfirmation().isKept(server.password().get());
    }

    TokenConfirmation tokenConfirmation() {
        return new TokenConfirmation(server.store());
    }

    SharedRecord<TargetState> state(BackupTarget target) {
        return TargetState.in(server.store(), target);
    }

    SharedRecord<Placements> placements(BackupTarget target) {
        return Placements.in(server.store(), target);
    }

    SharedRecord<RestoreQueue> restores() {
        return RestoreQueue.in(server.store());
    }
}
