package io.kvorum.backups;

import io.kvorum.backups.lost.SiteIdentity;
import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.repository.ClusterRepository;
import io.kvorum.backups.state.BackupRecords;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.backups.storage.Location;
import io.kvorum.backups.storage.OpenTarget;
import io.kvorum.membership.SharedRecord;
import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.restic.RepositoryFiles;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The earlier clusters of this site that have left backups in one target, and from which this cluster was not restored. Thread-safe. */
record Predecessors(BackupContext context, BackupTarget target) {
    private static final int MAX_CLUSTERS = 5;
    private static final int MAX_KEYS = 200;

    /**
     * @param backup the name of its newest one
     * @param summary the time of its summary when that was first seen; the epoch until then
     * @param hasRunSince true if it has written another summary, and so is a neighbour
     */
    record Cluster(String tag, String backup, Instant time, Instant summary, boolean hasRunSince) {
        Cluster seenWith(Instant latest) {
            return summary.equals(Instant.EPOCH)
                    ? new Cluster(tag, backup, time, latest, false)
                    : new Cluster(tag, backup, time, summary, hasRunSince || latest.isAfter(summary));
        }
    }

    /** @param keys the names of the repository's key files at the last look. Each cluster adds its own. */
    record Seen(List<Cluster> clusters, List<String> keys) {}

    /** Needs no quorum. */
    List<HealthProblem> problems() {
        return open().stream()
                .map(cluster -> ProblemKind.SITE_NOT_RESTORED.of(
                        cluster.tag(),
                        ("%s has backups of the earlier cluster %s of this site, up to %s, and this cluster lacks its data. To restore it,"
                                        + " stop this server, uninstall the others, and run: k3s backup restore %s --backup-target %1$s --cluster-reset")
                                .formatted(target, cluster.tag(), cluster.time(), cluster.backup())))
                .toList();
    }

    private List<Cluster> open() {
        return target.isPeers()
                ? List.of()
                : record().peek().clusters().stream()
                        .filter(cluster -> !cluster.hasRunSince()
                                && !context.settings().site().ignores(cluster.tag()))
                        .toList();
    }

    boolean isGivenUp(String tag) {
        return context.settings().site().ignores(tag)
                && record().peek().clusters().stream()
                        .anyMatch(cluster -> cluster.tag().equals(tag) && !cluster.hasRunSince());
    }

    void observe(SummaryFiles summaries) {
        UnaryOperator<Seen> change = seen -> new Seen(
                seen.clusters().stream()
                        .map(cluster -> cluster.seenWith(summaries.newestOf(List.of(cluster.tag()))))
                        .toList(),
                seen.keys());
        Seen seen = record().peek();
        if (!change.apply(seen).equals(seen)) {
            record().update(change);
        }
    }

    /** Returns true if this cluster must not replace a summary that has this tag, or none. */
    boolean protectsSummaryOf(String tag) {
        return tag.isEmpty() ? !open().isEmpty() : !isGivenUp(tag);
    }

    /** Reads the backups only if the target has a key that is new to this cluster. */
    void survey() throws IOException, InterruptedException {
        List<String> keys = context.targets()
                .read(
                        target,
                        files -> files.list(ClusterRepository.NAME + "/keys").stream()
                                .map(RepositoryFiles.Entry::name)
                                .sorted()
                                .limit(MAX_KEYS / 4)
                                .toList())
                .orElse(List.of());
        if (record().peek().keys().containsAll(keys)) {
            return;
        }
        boolean opens = false;
        try (OpenTarget opened = context.targets().open(target)) {
            for (Location location : opened.locations()) {
                opens |= location.server()
                                .equals(target.isS3() ? "" : context.server().name())
                        && new ClusterRepository(opened, location, context.keys()).hasBackupsToOpen();
            }
        }
        if (opens) {
            try (BackupCatalogue catalogue = context.open(target)) {
                observe(catalogue);
            }
        }
        record().update(seen -> new Seen(
                seen.clusters(),
                Stream.concat(keys.stream(), seen.keys().stream())
                        .distinct()
                        .limit(MAX_KEYS)
                        .toList()));
    }

    void observe(BackupCatalogue catalogue) throws IOException {
        // The setting applies when the record is read, so that it can be withdrawn until a backup has recorded it.
        List<Cluster> clusters = new SiteIdentity(context.settings().site().name(), List.of())
                .predecessors(catalogue.backups(), context.server().clusterId()).stream()
                        .limit(MAX_CLUSTERS)
                        .map(backup -> record().peek().clusters().stream()
                                .filter(known -> known.backup().equals(backup.name()))
                                .findFirst()
                                .orElse(new Cluster(
                                        SiteIdentity.tagOf(backup),
                                        backup.name(),
                                        backup.time(),
                                        Instant.EPOCH,
                                        false)))
                        .toList();
        if (!clusters.equals(record().peek().clusters())
                && (!clusters.isEmpty() || catalogue.problems().isEmpty())) {
            record().update(seen -> new Seen(clusters, seen.keys()));
        }
    }

    private SharedRecord<Seen> record() {
        return BackupRecords.of(
                context.server().store(), "predecessors", target, Seen.class, new Seen(List.of(), List.of()));
    }
}
