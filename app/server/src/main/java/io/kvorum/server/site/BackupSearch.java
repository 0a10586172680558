package io.kvorum.server.site;

import io.kvorum.backups.OfflineTarget;
import io.kvorum.backups.TargetSurvey;
import io.kvorum.backups.lost.RestoreRules;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.restore.SitePlan;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.backups.storage.Targets;
import io.kvorum.membership.formation.SiteFormation;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.OperatorError;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.config.ServerConfigReader;
import io.kvorum.server.node.KubeletStartup;
import io.kvorum.server.store.SiteRestore;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks into a new host's backup targets for its site, in the background, and restores the site from them. Used by the starting thread. */
final class BackupSearch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupSearch.class);
    private static final Duration FIRST_INTERVAL = Duration.ofSeconds(5);
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private final ServerConfig config;
    private final String token;
    private final RestoreRules rules;

    private final List<TargetSurvey> surveys;
    private final BackgroundTask task;

    private volatile RestoreRules.Decision latest;
    private RestoreRules.Decision used;
    private boolean isStarted;
    private volatile long startNanos;

    /** @param knowsCluster true for a spare */
    BackupSearch(ServerConfig config, String token, boolean knowsCluster) {
        this.config = config;
        this.token = token;
        this.rules = new RestoreRules(knowsCluster);
        var host = Targets.Host.reading(
                config.serverDirectory(),
                KubeletStartup.bundledPrograms(),
                NodeFile.BACKUP.in(config.dataDir()).resolve("tmp"));
        boolean searches = !config.roles().isWitness()
                && !config.storeGuard(InstantSource.system()).isNewClusterAllowed();
        this.surveys = config.backups().targets().stream()
                .filter(target -> searches && !target.isPeers())
                .map(target -> new TargetSurvey(
                        target,
                        token,
                        config.snapshots().s3(),
                        host,
                        config.backups().site()))
                .toList();
        this.latest = surveys.isEmpty() || knowsCluster
                ? new RestoreRules.Create()
                : new RestoreRules.Wait("the search for backups of this site");
        this.used = new RestoreRules.Create();
        this.task = BackgroundTask.named("backup-search")
                .every(() -> elapsed().compareTo(INTERVAL) < 0 ? FIRST_INTERVAL : INTERVAL)
                .deadline(Duration.ofHours(6))
                .build(this::search);
    }

    /** The first call starts the search. */
    SiteFormation.Finding finding() {
        if (!isStarted && !surveys.isEmpty()) {
            isStarted = true;
            startNanos = System.nanoTime();
            task.start();
        }
        used = latest;
        return switch (used) {
            case RestoreRules.Create _ -> SiteFormation.Finding.NOTHING;
            case RestoreRules.Wait(String awaited) -> SiteFormation.Finding.waitingFor(awaited);
            case RestoreRules.Restore restore ->
                new SiteFormation.Finding(Math.max(1, restore.backup().time().getEpochSecond()), "");
        };
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private void search() throws InterruptedException {
        List<RestoreRules.Sighting> sightings = new ArrayList<>();
        for (TargetSurvey survey : surveys) {
            sightings.add(survey.look(SiteRestore::runningServer));
        }
        latest = rules.decide(sightings, elapsed());
    }

    /** Restores the backup of the last {@link #finding}, and returns false if there was none. */
    boolean restore(NodeContext context, Consumer<String> onStatus) throws InterruptedException {
        task.close();
        if (!(used instanceof RestoreRules.Restore(BackupTarget target, BackupManifest backup))) {
            return false;
        }
        onStatus.accept(
                "restoring the site from the backup %s of %s in %s".formatted(backup.name(), backup.time(), target));
        TargetSurvey survey = surveys.stream()
                .filter(each -> each.target().equals(target))
                .findFirst()
                .orElseThrow();
        try (OfflineTarget source = survey.open()) {
            SitePlan plan = source.plan(new SitePlan.Order(backup.name(), Map.of(), false, false, false, false));
            Consumer<String> notes =
                    note -> LOG.atInfo().addKeyValue("status", note).log("restoring the site");
            plan.notes().forEach(notes);
            new SiteRestore(config.backups().configFile(), config.dataDir(), Map.of())
                    .runBeforeStart(
                            source.download(plan, false),
                            snapshot -> ServerConfigReader.read(
                                    context.settings().restoring(snapshot, token), context.host()),
                            notes);
            return true;
        } catch (IOException | EnvironmentFailed e) {
            String problem =
                    "failed to restore the backup %s in %s: %s".formatted(backup.name(), target, e.getMessage());
            onStatus.accept(problem);
            throw new OperatorError(problem, e);
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
