package io.kvorum.backups;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.backups.kept.KeptData;
import io.kvorum.backups.node.NodeJobs;
import io.kvorum.backups.node.SiteInventory;
import io.kvorum.backups.repository.RepositorySetup;
import io.kvorum.backups.restore.Restores;
import io.kvorum.backups.state.ClusterLock;
import io.kvorum.backups.storage.BandwidthLimit;
import io.kvorum.backups.storage.DiskShare;
import io.kvorum.backups.storage.Targets;
import io.kvorum.client.NodeProxyRequest;
import io.kvorum.files.Directories;
import io.kvorum.restic.RepositoryFiles;
import io.kvorum.snapshots.Snapshots;
import io.kvorum.status.ClusterStatus;
import io.kvorum.status.StatusJson;
import io.kvorum.status.StatusSource;
import io.kvorum.status.doctor.probe.DoctorPaths;
import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.ServerComponent;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.NullNode;

/** Wires one server's backups. Without a target, it only restores kept data. */
public final class Backups implements ServerComponent {
    public static final String PATH = "/v1-k3s/backup";

    private static final Logger LOG = LoggerFactory.getLogger(Backups.class);

    private final BackupContext context;
    private final ClusterLock lock;
    private final BackupSchedule schedule;
    private final Restores restores;
    private final BackupHealth health;
    private final BackupEndpoint endpoint;
    private final TargetTrials trials;
    private final ReplacedVolumes replaced;
    private final ForeignBackups foreign;

    public Backups(BackupSettings settings, BackupServer server, PrometheusRegistry metrics) {
        Path directory = server.snapshots().serverDirectory();
        var host = new Targets.Host(
                server.name(),
                directory,
                server.programs(),
                directory.resolve("backup/tmp"),
                settings.isDrill(),
                new DiskShare.Rules(server.disk(), settings.hasDefault()));
        var targets = new Targets(
                host,
                settings.targets(),
                new BandwidthLimit(settings.bytesPerSecond()),
                () -> Snapshots.resolve(server.snapshots().s3(), server.api()),
                server::callsToOthers);
        var jobs = new NodeJobs(
                path -> {
                    try (KubernetesClient client = server.client().get()) {
                        return NodeProxyRequest.send(client, "POST", path);
                    }
                },
                server.urls(),
                server.holders(),
                settings.timeout());
        this.context = new BackupContext(
                settings,
                server,
                targets,
                new SiteInventory(server.objects()),
                jobs,
                new RepositorySetup(System::nanoTime),
                new ConcurrentHashMap<>());
        this.lock = new ClusterLock(server.store(), "backup", server.name());
        this.schedule = new BackupSchedule(context, lock);
        this.restores = new Restores(
                new Restores.Parts(context.restores(), context::open, context.site(), jobs, server.api()),
                settings.targets(),
                server.name());
        this.health = new BackupHealth(context);
        this.endpoint = new BackupEndpoint(context, lock, restores, new KeptData(context.site(), (method, path) -> {
            try (KubernetesClient client = server.client().get()) {
                return NodeProxyRequest.send(client, method, path, KeptData.MAX_RESPONSE_BYTES);
            }
        }));
        this.trials = new TargetTrials(context, host.scratch());
        this.foreign = new ForeignBackups(context);
        this.replaced = new ReplacedVolumes(context, endpoint);
        if (!settings.targets().isEmpty()) {
            health.register(metrics);
        }
        try {
            Directories.delete(host.scratch());
        } catch (IOException e) {
            LOG.atWarn()
                    .addKeyValue("directory", host.scratch())
                    .setCause(e)
                    .log("failed to delete the files of an interrupted backup");
        }
    }

    public StatusSource statusSource() {
        return new StatusSource(
                "backups",
                () -> {
                    BackupStatus.Report report = health.report();
                    return new StatusSource.Report(
                            Stream.concat(report.problems().stream(), replaced.problems())
                                    .toList(),
                            Map.of(BackupStatus.FIELD, StatusJson.write(report.status())));
                },
                Map.of(BackupStatus.FIELD, NullNode.getInstance()));
    }

    /** Returns the component that writes the site's summary beside the backups. */
    public ServerComponent summaries(Supplier<ClusterStatus> status) {
        return new SiteSummaries(context, status);
    }

    /** Returns a repository of a job that this server has given to its own node. */
    public Optional<RepositoryFiles> repository(String job, String volume) {
        return context.jobs().repository(job, volume);
    }

    @Override
    public String name() {
        return "backups";
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.of(PATH, List.of("POST"), Route.Access.SERVERS_AND_ADMINISTRATORS, endpoint),
                Route.of(DoctorPaths.TARGETS, List.of("POST"), Route.Access.SERVERS_AND_ADMINISTRATORS, trials),
                context.targets().route(),
                context.jobs().route());
    }

    @Override
    public void start() {
        restores.start();
        if (!context.settings().targets().isEmpty() && !context.settings().isDrill()) {
            foreign.start();
            schedule.start();
            replaced.start();
        }
    }

    @Override
    public void close() {
        foreign.close();
        replaced.close();
        schedule.close();
        restores.close();
        lock.close();
    }
}
