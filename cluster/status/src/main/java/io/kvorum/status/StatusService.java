package io.kvorum.status;

import io.kvorum.http.client.ServerJson;
import io.kvorum.model.Version;
import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.pki.CertificateReport;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.Trust;
import io.kvorum.snapshots.SnapshotHealth;
import io.kvorum.status.ClusterStatus.Certificate;
import io.kvorum.status.forecast.Forecast;
import io.kvorum.status.workload.ClaimMonitor;
import io.kvorum.status.workload.HelmChartMonitor;
import io.kvorum.status.workload.NamespaceMonitor;
import io.kvorum.status.workload.ObjectSource;
import io.kvorum.status.workload.ServiceMonitor;
import io.kvorum.status.workload.WorkloadObjects;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.Route.Access;
import io.kvorum.supervisor.ServerComponent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the cluster's status, and this server's report for the other servers. It does no work between requests. Thread-safe. */
public final class StatusService implements ServerComponent {
    public static final String PATH = "/v1-k3s/status";
    static final String REPORT_PATH = "/v1-k3s/status-report";

    private static final Logger LOG = LoggerFactory.getLogger(StatusService.class);

    private static final String CONFIG_MAPS = "/api/v1/namespaces/kube-system/configmaps/";

    private static final Duration STATUS_LIFETIME = Duration.ofSeconds(1);
    private static final Duration CERTIFICATE_LIFETIME = Duration.ofMinutes(1);

    private final LocalServer server;
    private final DatastoreProbe datastore;
    private final Supplier<Optional<SnapshotHealth>> snapshots;
    private final TaskRegistry tasks;
    private final InstantSource clock;
    private final Supplier<Optional<Certificate>> nextExpiry;
    private final Acknowledgements acknowledgements;
    private final Callable<WorkloadObjects> workloads;
    private final CachedValue<ClusterStatus> status;
    private final CachedValue<ServerAvailability> servers;
    private final long startNanos = System.nanoTime();

    /** This server. {@code port} is its HTTPS port, on which it also queries the other servers. */
    public record LocalServer(
            String name,
            String site,
            int port,
            Path dataDirectory,
            ServerCertificates certificates,
            ClusterApi api,
            ObjectSource objects,
            LocalState state,
            List<StatusSource> features) {}

    /**
     * The state that this server reports to the others. The suppliers must not block.
     *
     * @param flags those that should be the same on all servers
     * @param virtualIps true for each one that this server holds, and false for the others
     */
    public record LocalState(
            Supplier<SortedMap<String, String>> waitingPods,
            List<String> unsupportedSettings,
            Supplier<List<NodeProblem>> problems,
            Map<String, String> flags,
            Supplier<Map<String, Boolean>> virtualIps) {}

    /** @param snapshots supplies the state of this server's snapshots; empty with an external datastore */
    public StatusService(
            LocalServer server,
            DatastoreProbe datastore,
            Supplier<Optional<SnapshotHealth>> snapshots,
            TaskRegistry tasks,
            InstantSource clock) {
        this.server = server;
        this.datastore = datastore;
        this.snapshots = snapshots;
        this.tasks = tasks;
        this.clock = clock;
        this.nextExpiry = nextExpiry(server.certificates(), server.dataDirectory(), clock);
        ServerCertificates certificates = server.certificates();
        var identity = certificates.live(certificates.supervisor());
        Supplier<SSLContext> tls = new CachedValue<>(
                () -> Trust.forServers(certificates.serverAuthorities(), identity),
                CERTIFICATE_LIFETIME,
                System::nanoTime);
        var peers = new PeerClient(tls, server.port());
        this.acknowledgements = new Acknowledgements(server.api());
        this.workloads = WorkloadObjects.reader(server.objects());
        var listings = new StatusCollector.Listings(
                server.objects().summaries("", "nodes", "", NodeState::of),
                workloads,
                () -> Forecast.find(server.api()),
                acknowledgements::list,
                Stream.concat(
                                Stream.of(
                                        StatusSource.ofProblems("packaged components", this::addonProblems),
                                        StatusSource.ofProblems(
                                                "Services",
                                                new ServiceMonitor(server.objects(), System::nanoTime)::check),
                                        StatusSource.ofProblems(
                                                "claims", new ClaimMonitor(server.objects(), System::nanoTime)::check),
                                        StatusSource.ofProblems(
                                                "namespaces",
                                                new NamespaceMonitor(server.objects(), System::nanoTime)::check),
                                        StatusSource.ofProblems(
                                                "HelmCharts",
                                                new HelmChartMonitor(server.objects(), System::nanoTime)::check)),
                                server.features().stream())
                        .toList());
        var collector = new StatusCollector(server.site(), datastore, this::report, peers::report, listings, clock);
        this.status = new CachedValue<>(collector::collect, STATUS_LIFETIME, System::nanoTime);
        this.servers = new CachedValue<>(collector::servers, STATUS_LIFETIME, System::nanoTime);
    }

    public Acknowledgements acknowledgements() {
        return acknowledgements;
    }

    /** Returns the reader of the workloads, which decodes each change only once for all its users. */
    public Callable<WorkloadObjects> workloads() {
        return workloads;
    }

    /** Returns the status, which is at most a second old. Blocks while it is collected. */
    public ClusterStatus status() {
        return status.get();
    }

    /** Returns the part of the status that a feature's own check may use. Blocks while the servers are queried. */
    public ServerAvailability servers() {
        return servers.get();
    }

    @Override
    public String name() {
        return "cluster status";
    }

    @Override
    public List<Route> routes() {
        List<String> get = List.of("GET");
        return List.of(
                new AcknowledgementRoute(acknowledgements, this::status, status::forget).route(),
                Route.of(
                        PATH,
                        get,
                        Access.SERVERS_AND_ADMINISTRATORS,
                        exchange -> ServerJson.respond(exchange, 200, StatusJson.write(status()))),
                Route.of(
                        REPORT_PATH,
                        get,
                        Access.SERVERS_AND_ADMINISTRATORS,
                        exchange -> ServerJson.respond(exchange, 200, report().json())));
    }

    private ServerReport report() {
        LocalState state = server.state();
        Duration uptime = Duration.ofNanos(System.nanoTime() - startNanos);
        return new ServerReport(
                server.name(),
                Version.CURRENT.kubernetes(),
                datastore.replica(),
                snapshots
                        .get()
                        .map(health -> SnapshotState.of(health, clock.instant(), uptime))
                        .orElse(SnapshotState.NONE),
                nextExpiry.get().orElse(null),
                ServerReport.unhealthy(tasks.all()),
                state.waitingPods().get(),
                state.unsupportedSettings(),
                new ServerReport.Host(
                        state.problems().get(),
                        state.flags(),
                        state.virtualIps().get(),
                        clock.instant()));
    }

    static Supplier<Optional<Certificate>> nextExpiry(
            ServerCertificates certificates, Path dataDirectory, InstantSource clock) {
        return new CachedValue<>(
                () -> readNextExpiry(certificates, dataDirectory, clock), CERTIFICATE_LIFETIME, System::nanoTime);
    }

    private static Optional<Certificate> readNextExpiry(
            ServerCertificates certificates, Path dataDirectory, InstantSource clock) {
        try {
            return certificates.inUse(dataDirectory, clock.instant()).stream()
                    .min(Comparator.comparing(CertificateReport.Line::ends))
                    .map(line -> new Certificate(
                            line.usages().contains("CertSign") ? line.subject() : line.file(), line.ends()));
        } catch (PkiException | UncheckedIOException e) {
            LOG.atWarn().addKeyValue("reason", e.getMessage()).log("failed to read the certificates for the status");
            return Optional.empty();
        }
    }

    private List<HealthProblem> addonProblems() throws IOException {
        return Stream.concat(
                        addonProblem("traefik-rollout", ProblemKind.INGRESS_ROLLOUT_STALLED),
                        addonProblem("traefik-values-report", ProblemKind.INGRESS_VALUES_REJECTED))
                .toList();
    }

    private Stream<HealthProblem> addonProblem(String configMap, ProblemKind kind) throws IOException {
        return server.api().find(CONFIG_MAPS + configMap + "?resourceVersion=0").stream()
                .map(report -> report.at("/data/problem").asString(""))
                .map(problem -> kind.of("", StatusAssessment.sentence("A packaged component has a problem", problem)));
    }

    @Override
    public void close() {}
}
