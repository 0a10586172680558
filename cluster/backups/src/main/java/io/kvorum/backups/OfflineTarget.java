package io.kvorum.backups;

import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.repository.BackupKeys;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.ClusterRepository;
import io.kvorum.backups.repository.HiddenMark;
import io.kvorum.backups.restore.RestoreRequest;
import io.kvorum.backups.restore.SitePlan;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.backups.storage.BandwidthLimit;
import io.kvorum.backups.storage.Targets;
import io.kvorum.files.Directories;
import io.kvorum.pki.ServerToken;
import io.kvorum.restic.BackupFailed;
import io.kvorum.snapshots.S3Options;
import io.kvorum.snapshots.restore.BundleContent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import tools.jackson.databind.node.ObjectNode;

/** A target that a command reads with only the token, while no server runs. Not thread-safe. */
public final class OfflineTarget implements AutoCloseable {
    private final BackupCatalogue catalogue;

    public OfflineTarget(BackupTarget target, String token, S3Options s3, Targets.Host host)
            throws IOException, InterruptedException {
        this(target, token, s3, host, new HashMap<>());
    }

    /** @param manifests see {@link BackupCatalogue#read} */
    OfflineTarget(
            BackupTarget target, String token, S3Options s3, Targets.Host host, Map<String, BackupManifest> manifests)
            throws IOException, InterruptedException {
        var targets = new Targets(host, List.of(target), new BandwidthLimit(0), () -> s3, _ -> List.of());
        var keys = new BackupKeys(ServerToken.parse(token).password(), "");
        this.catalogue = BackupCatalogue.read(targets.open(target), keys, manifests);
    }

    List<BackupManifest> backups() {
        return catalogue.backups();
    }

    boolean isComplete() {
        return catalogue.problems().isEmpty();
    }

    /** Returns the result of {@code k3s backup list}. */
    public ObjectNode list(BackupListing listing, Consumer<String> notes) {
        String name = listing.name();
        Set<BackupManifest> hidden = catalogue.marks().keySet();
        List<ObjectNode> backups = listing.select(catalogue, hidden, notes).stream()
                .map(each -> each.describe(catalogue.target().target()).put("hidden", hidden.contains(each)))
                .toList();
        return BackupEndpoint.result(
                "backups",
                backups,
                backups.isEmpty() && !name.isEmpty()
                        ? List.of("there is no backup named " + name)
                        : catalogue.problems());
    }

    /** See {@link SitePlan#of}. */
    public SitePlan plan(SitePlan.Order order) {
        return plan(order, _ -> true);
    }

    SitePlan plan(SitePlan.Order order, Predicate<BackupManifest> selection) {
        if (order.name().isEmpty() && !catalogue.problems().isEmpty()) {
            throw new BackupFailed("the newest backup is unknown, so name one from k3s backup list: "
                    + catalogue.problems().getFirst());
        }
        List<BackupManifest> pruned = catalogue.marks().entrySet().stream()
                .filter(each -> order.name().isEmpty() && each.getValue().reason() != HiddenMark.Reason.EXPIRED)
                .map(Map.Entry::getKey)
                .toList();
        SitePlan plan = SitePlan.of(
                catalogue.target().target(),
                catalogue.backups().stream()
                        .filter(each -> selection.test(each) && !pruned.contains(each))
                        .toList(),
                order);
        pruned.stream()
                .findFirst()
                .ifPresent(newest -> plan.notes()
                        .add(
                                "note: backups of another writer are hidden; to restore their newest, of %s, add its name %s"
                                        .formatted(newest.time(), newest.name())));
        return plan;
    }

    public static ObjectNode describe(SitePlan plan) {
        return BackupEndpoint.result(
                        "restores",
                        plan.requests().stream().map(RestoreRequest::describe).toList(),
                        plan.missing().stream()
                                .map("no backup has data of %s, so its pods wait for its node"::formatted)
                                .toList())
                .put("backup", plan.backup().name());
    }

    /** Lends the snapshot of the cluster's newest backup to the reader, if the plan restores an earlier one. Call it before a download. */
    public void readNewerSnapshot(SitePlan plan, Consumer<Path> reader) throws IOException, InterruptedException {
        BackupManifest newest = catalogue.backupsOf(plan.backup().cluster()).stream()
                .filter(BackupManifest::datastore)
                .findFirst()
                .orElse(plan.backup());
        if (newest.sequence() > plan.backup().sequence()) {
            reader.accept(catalogue.extract(newest).resolve(ClusterRepository.SNAPSHOT));
        }
    }

    /** The files from which a cluster is reset. The snapshot exists until the target is closed. */
    public record Download(Path snapshot, BundleContent content) {}

    /** @param isTokenSupplied false if the token is that of this host */
    public Download download(SitePlan plan, boolean isTokenSupplied) throws IOException, InterruptedException {
        Directories.delete(catalogue.target().scratch().resolve(ClusterRepository.CONTENT));
        Path directory = catalogue.extract(plan.backup());
        BundleContent content = BundleContent.parse(Files.readAllBytes(directory.resolve(ClusterRepository.BUNDLE)));
        Path snapshot = directory.resolve("restore.db");
        plan.writeSnapshot(
                directory.resolve(ClusterRepository.SNAPSHOT),
                snapshot,
                content.token(),
                catalogue.keys().token(),
                isTokenSupplied);
        return new Download(snapshot, new BundleContent(catalogue.keys().token(), content.files()));
    }

    @Override
    public void close() throws IOException {
        catalogue.close();
    }
}
