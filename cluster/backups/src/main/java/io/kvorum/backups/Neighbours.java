package io.kvorum.backups;

import io.kvorum.backups.lost.SiteIdentity;
import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.repository.BackupKeys;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.state.BackupRecords;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.membership.SharedRecord;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.status.SiteSummary;
import io.kvorum.store.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The other clusters that use one target. A running one shows in its summary, which needs no token, and any other in its backups.
 * Thread-safe.
 */
record Neighbours(BackupContext context, BackupTarget target) {
    private static final Logger LOG = LoggerFactory.getLogger(Neighbours.class);
    private static final int MAX_NAMES = 5;

    /**
     * @param sites the times of the summaries, by site
     * @param backup the newest one that another cluster has saved since this cluster's previous one; empty if there is none
     */
    record Seen(Map<String, Instant> sites, String backup) {}

    /** Needs no quorum. */
    List<String> names() {
        Seen seen = target.isPeers() ? new Seen(Map.of(), "") : record().peek();
        List<String> running = seen.sites().entrySet().stream()
                .filter(each -> isRecent(each.getValue()))
                .map(each -> "the site " + each.getKey())
                .toList();
        return !running.isEmpty() || seen.backup().isEmpty() ? running : List.of("it has saved " + seen.backup());
    }

    /** Call it after a backup. */
    void observe(BackupCatalogue catalogue) throws IOException {
        if (target.isPeers()) {
            return;
        }
        String cluster = context.server().clusterId();
        var predecessors = new Predecessors(context, target);
        predecessors.observe(catalogue);
        long previous = catalogue.backupsOf(cluster).stream()
                .skip(1)
                .mapToLong(BackupManifest::sequence)
                .findFirst()
                .orElse(0);
        String backup = catalogue.backups().stream()
                .filter(each -> !each.cluster().equals(cluster)
                        && each.sequence() >= previous
                        && !predecessors.isGivenUp(SiteIdentity.tagOf(each)))
                .map(BackupManifest::name)
                .findFirst()
                .orElse("");
        change(seen -> new Seen(seen.sites(), backup));
        try {
            var _ = observeSummaries();
        } catch (IOException | EnvironmentFailed e) { // The task that writes the summary reports it.
            LOG.atDebug().setCause(e).log("failed to read the site summaries");
        }
    }

    /** Returns the summaries in the target; empty if it is a directory that this server has not mounted. */
    Optional<SummaryFiles> observeSummaries() throws IOException {
        String cluster = BackupKeys.clusterTag(context.server().clusterId());
        Optional<SummaryFiles> summaries = context.targets().read(target, files -> SummaryFiles.read(files, cluster));
        try {
            summaries.ifPresent(this::observe);
        } catch (StoreException e) { // A site without a quorum must still write its summary.
            LOG.atDebug().setCause(e).log("failed to record the other clusters of a backup target");
        }
        return summaries;
    }

    private void observe(SummaryFiles summaries) {
        var predecessors = new Predecessors(context, target);
        predecessors.observe(summaries);
        change(seen -> {
            Map<String, Instant> sites = new TreeMap<>(seen.sites());
            sites.values().removeIf(time -> !isRecent(time));

            for (SummaryFiles.Entry entry : summaries.ofOthers()) {
                SiteSummary other = entry.summary();
                if (predecessors.isGivenUp(entry.cluster())) {
                    sites.remove(other.site());
                    continue;
                }
                Instant time = other.time();
                if (time != null && isRecent(time) && (sites.size() < MAX_NAMES || sites.containsKey(other.site()))) {
                    sites.merge(other.site(), time, (first, second) -> first.isAfter(second) ? first : second);
                }
            }
            return new Seen(sites, seen.backup());
        });
    }

    /** Needs a quorum only if something has changed. */
    private void change(UnaryOperator<Seen> step) {
        Seen seen = record().peek();
        if (!step.apply(seen).equals(seen)) {
            record().update(step);
        }
    }

    private boolean isRecent(Instant time) {
        return Duration.between(time, context.server().now()).abs().compareTo(SiteListing.SILENCE) <= 0;
    }

    private SharedRecord<Seen> record() {
        return BackupRecords.of(context.server().store(), "neighbours", target, Seen.class, new Seen(Map.of(), ""));
    }
}
