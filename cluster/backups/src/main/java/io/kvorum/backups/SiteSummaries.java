package io.kvorum.backups;

import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.Sha256;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.status.ClusterStatus;
import io.kvorum.status.SiteSummary;
import io.kvorum.store.StoreException;
import io.kvorum.supervisor.ServerComponent;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the {@link SiteSummary} to the buckets and directories of the backups. Without such a target, it starts nothing. Thread-safe. */
final class SiteSummaries implements ServerComponent {
    private static final Logger LOG = LoggerFactory.getLogger(SiteSummaries.class);

    static final String DIRECTORY = "sites";
    static final String FILE = "/summary.json";

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);
    private static final Duration MAX_AGE = Duration.ofMinutes(15);
    /** Each request to a bucket has a price. */
    private static final Duration BUCKET_INTERVAL = Duration.ofMinutes(5);

    private record Written(SiteSummary content, long nanos) {}

    private final BackupContext context;
    private final Supplier<ClusterStatus> status;
    private final List<BackupTarget> targets;
    private final Map<BackupTarget, Written> written = new HashMap<>();
    private final Map<BackupTarget, Long> readNanos = new HashMap<>();
    private final BackgroundTask task = BackgroundTask.named("site-summary")
            .every(CHECK_INTERVAL)
            .deadline(Duration.ofHours(1))
            .backoff(CHECK_INTERVAL, Duration.ofMinutes(5))
            .expecting(IOException.class, EnvironmentFailed.class, StoreException.class)
            .build(this::write);

    private boolean hasRun;

    SiteSummaries(BackupContext context, Supplier<ClusterStatus> status) {
        this.context = context;
        this.status = status;
        this.targets = context.settings().targets().stream()
                .filter(target -> !target.isPeers() && !context.settings().isDrill())
                .toList();
    }

    @Override
    public String name() {
        return "site summaries";
    }

    @Override
    public void start() {
        if (!targets.isEmpty()) {
            task.start();
        }
    }

    /** One server writes to a bucket, even without a quorum. Each one writes to the directories that it has mounted. */
    private void write() throws IOException, InterruptedException {
        if (!hasRun) { // The status of a server that has just started means little.
            hasRun = true;
            for (BackupTarget target : targets) {
                survey(target);
            }
            return;
        }
        ClusterStatus current = status.get();
        SiteSummary summary = SiteSummary.of(current);
        boolean isFirst = current.servers().stream()
                .filter(server -> server.isReachable() && !server.role().equals("witness"))
                .map(ClusterStatus.Server::name)
                .sorted()
                .limit(1)
                .allMatch(current.reportedBy()::equals);
        List<String> failures = new ArrayList<>();
        for (BackupTarget target : targets) {
            try {
                if (isFirst || !target.isS3()) {
                    update(target, summary);
                }
            } catch (IOException | EnvironmentFailed e) {
                failures.add(target + ": " + e.getMessage());
            }
        }
        if (!failures.isEmpty()) {
            throw new IOException("failed to write the site's summary to " + failures.getFirst());
        }
    }

    /** A site without a quorum must still write its summary. */
    private void survey(BackupTarget target) throws IOException, InterruptedException {
        try {
            new Predecessors(context, target).survey();
        } catch (StoreException e) {
            LOG.atDebug().setCause(e).log("failed to record the earlier clusters of a backup target");
        }
    }

    /** Also looks for other clusters, so that the first one in a target need not wait for its next backup. */
    private void update(BackupTarget target, SiteSummary summary) throws IOException, InterruptedException {
        boolean isDue = isDue(target, summary);
        Long last = readNanos.get(target);
        if (!isDue && target.isS3() && last != null && System.nanoTime() - last < BUCKET_INTERVAL.toNanos()) {
            return;
        }
        survey(target);
        Optional<SummaryFiles> existing = new Neighbours(context, target).observeSummaries();
        readNanos.put(target, System.nanoTime());
        if (isDue && existing.isPresent()) {
            SiteSummary named =
                    existing.get().withFreeName(summary, new Predecessors(context, target)::protectsSummaryOf);
            String file = DIRECTORY + "/" + directoryOf(named.site()) + FILE;
            if (context.targets().replace(target, file, existing.get().content(named))) {
                written.put(target, new Written(summary, System.nanoTime()));
            }
        }
    }

    private boolean isDue(BackupTarget target, SiteSummary summary) {
        Written last = written.get(target);
        return last == null
                || System.nanoTime() - last.nanos() > MAX_AGE.toNanos()
                || !outline(last.content()).equals(outline(summary));
    }

    private static List<String> outline(SiteSummary summary) {
        return List.of(
                summary.health(),
                summary.version(),
                summary.readyNodes() + "/" + summary.nodes(),
                String.valueOf(summary.lastBackup()),
                String.valueOf(summary.failover()),
                summary.problems().toString());
    }

    /** A long name that is not ASCII could exceed the limit of a file name. */
    static String directoryOf(String site) {
        String encoded = URLEncoder.encode(site, StandardCharsets.UTF_8)
                .replace("*", "%2A")
                .replace("+", "%20")
                .replaceFirst("^[.]", "%2E");
        return encoded.length() <= 200 ? encoded : Sha256.hex(site);
    }

    @Override
    public void close() {
        task.cancel();
    }
}
