package io.kvorum.backups;

import io.kvorum.backups.lost.RestoreRules;
import io.kvorum.backups.lost.SiteIdentity;
import io.kvorum.backups.repository.BackupKeys;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.ClusterRepository;
import io.kvorum.backups.restore.SitePlan;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.backups.storage.BandwidthLimit;
import io.kvorum.backups.storage.OpenTarget;
import io.kvorum.backups.storage.Targets;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.pki.ServerToken;
import io.kvorum.restic.BackupFailed;
import io.kvorum.snapshots.S3Options;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Looks repeatedly into one target for the backups of a site that has no cluster. Used by one thread at a time. */
public final class TargetSurvey {
    /** A running site writes its summary every 15 minutes. */
    private static final Duration QUIET_PERIOD = Duration.ofMinutes(20);

    private static final Pattern NETWORK_FILE_SYSTEM = Pattern.compile("nfs.*|cifs|smb.*|ceph|9p|virtiofs|fuse\\..*");

    private final BackupTarget target;
    private final String token;
    private final S3Options s3;
    private final Targets.Host host;
    private final SiteIdentity site;
    private final Map<String, BackupManifest> manifests = new HashMap<>();

    private boolean hasBackups;
    private Instant lastSummary = Instant.EPOCH;
    private long lastSummaryNanos;

    public TargetSurvey(BackupTarget target, String token, S3Options s3, Targets.Host host, SiteIdentity site) {
        this.target = target;
        this.token = token;
        this.s3 = s3;
        this.host = host;
        this.site = site;
    }

    public BackupTarget target() {
        return target;
    }

    public OfflineTarget open() throws IOException, InterruptedException {
        return new OfflineTarget(target, token, s3, host, manifests);
    }

    /** @param runningServer returns the URL of a server of the backup's cluster that responds */
    public RestoreRules.Sighting look(Function<BackupManifest, Optional<String>> runningServer)
            throws InterruptedException {
        var targets = new Targets(host, List.of(target), new BandwidthLimit(0), () -> s3, _ -> List.of());
        try {
            Optional<SummaryFiles> summaries = targets.read(target, files -> SummaryFiles.read(files, ""));
            if (summaries.isEmpty()) {
                return unavailable("it is not mounted");
            }
            try (OpenTarget opened = targets.open(target)) {
                var keys = new BackupKeys(ServerToken.parse(token).password(), "");
                hasBackups = new ClusterRepository(opened, opened.locations().getFirst(), keys).hasBackupsToOpen();
            }
            if (!hasBackups) {
                return new RestoreRules.Empty();
            }
            try (OfflineTarget opened = open()) {
                return select(opened, summaries.get(), runningServer);
            }
        } catch (IOException | EnvironmentFailed | IllegalArgumentException e) {
            return unavailable(BackupFailed.describe(e));
        }
    }

    /** Backups that were seen once are never passed over. */
    private RestoreRules.Sighting unavailable(String reason) {
        return hasBackups
                ? doubt("the backups in %s: %s".formatted(target, reason))
                : new RestoreRules.Unavailable(target, reason);
    }

    private RestoreRules.Sighting select(
            OfflineTarget opened, SummaryFiles summaries, Function<BackupManifest, Optional<String>> runningServer)
            throws IOException {
        List<BackupManifest> candidates = site.candidates(opened.backups());
        if (candidates.isEmpty() && (opened.isComplete() || site.ignores(SiteIdentity.ALL))) {
            hasBackups = false;
            return new RestoreRules.Empty();
        }
        if (candidates.size() > 1) {
            return doubt("a choice, because %s has backups of several clusters: %s"
                    .formatted(
                            target,
                            candidates.stream()
                                    .limit(5)
                                    .map(each -> "%s (%s)"
                                            .formatted(
                                                    SiteIdentity.tagOf(each),
                                                    (each.site() + " " + each.time()).strip()))
                                    .collect(Collectors.joining(", "))));
        }
        BackupManifest backup = opened.plan(
                        new SitePlan.Order("", Map.of(), false, false, false, false),
                        each -> candidates.stream()
                                .anyMatch(candidate -> candidate.cluster().equals(each.cluster())))
                .backup();
        String tag = SiteIdentity.tagOf(backup);
        Optional<String> server = runningServer.apply(backup);
        if (server.isPresent()) {
            return doubt("the cluster %s, whose server at %s still runs".formatted(tag, server.get()));
        }
        boolean isAttached = !target.isS3()
                && !NETWORK_FILE_SYSTEM
                        .matcher(Files.getFileStore(Path.of(target.text())).type())
                        .matches();
        if (!isAttached && !isQuiet(summaries.newestOf(List.of("", tag)))) {
            return doubt("%d minutes in which the cluster %s does not write to %s, because it may run elsewhere"
                    .formatted(QUIET_PERIOD.toMinutes(), tag, target));
        }
        return new RestoreRules.Found(target, backup, isAttached);
    }

    private boolean isQuiet(Instant summary) {
        boolean isFirstLook = lastSummary.equals(Instant.EPOCH);
        if (!summary.equals(lastSummary)) {
            lastSummary = summary;
            // A summary that changes shows a running site, whatever the clocks say.
            boolean isOld = isFirstLook
                    && summary.plus(SiteListing.SILENCE)
                            .isBefore(InstantSource.system().instant());
            lastSummaryNanos = System.nanoTime() - (isOld ? QUIET_PERIOD.toNanos() : 0);
        }
        return summary.equals(Instant.EPOCH) || System.nanoTime() - lastSummaryNanos >= QUIET_PERIOD.toNanos();
    }

    private static RestoreRules.Sighting doubt(String awaited) {
        return new RestoreRules.Doubtful(
                awaited
                        + ". To start without a cluster's data, set ignore-backups-of to its ID or to all; to choose a backup, run k3s backup restore");
    }
}
