package io.kvorum.volumes;

import io.kvorum.http.Exchange;
import io.kvorum.replication.Arbiter;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.ReplicationJson;
import io.kvorum.status.ServerAvailability;
import io.kvorum.status.StatusJson;
import io.kvorum.status.StatusService;
import io.kvorum.status.StatusSource;
import io.kvorum.status.workload.ObjectSource;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.NodeCopies;
import io.kvorum.supervisor.RequestRejected;
import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.ServerComponent;
import io.kvorum.supervisor.SupervisorCaller;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A server's routes for replicated volumes: the arbiter for nodes, and the operations of {@code k3s volume}. It has no task. Thread-safe. */
public final class VolumeService implements ServerComponent, NodeCopies {
    public static final String PATH = "/v1-k3s/volumes";
    private static final int MAX_REQUEST_BYTES = 16 << 10;

    private final VolumeStore store;
    private final VolumeHealth health;
    private final VolumeOperations operations;
    private final RebootPermits permits;
    private volatile Supplier<ServerAvailability> servers = () -> ServerAvailability.UNKNOWN;

    /** @param history the state of this server's replica; must not block */
    public VolumeService(
            ClusterApi api,
            ObjectSource objects,
            Supplier<History> history,
            PrometheusRegistry metrics,
            InstantSource clock) {
        this.store = new VolumeStore(api, history);
        this.health = new VolumeHealth(objects, store, () -> servers.get(), clock);
        this.permits = new RebootPermits(store, health, () -> servers.get(), clock);
        this.operations = new VolumeOperations(store, health);
        health.export(metrics);
    }

    /** The status is created later, because it includes {@link #statusSource}. */
    public void use(StatusService status) {
        servers = status::servers;
    }

    /** Returns the arbiter for this server's own node. */
    public Arbiter arbiterFor(String node) {
        var arbiter = new DatastoreArbiter(store, permits, node);
        return new Arbiter() {
            @Override
            public Arbiter.Listing list() throws IOException {
                return arbiter.list();
            }

            @Override
            public Arbiter.Response send(Arbiter.Request request) throws IOException {
                try {
                    return arbiter.send(request);
                } catch (RequestRejected rejection) {
                    throw new IOException(rejection.getMessage(), rejection);
                }
            }
        };
    }

    @Override
    public boolean hasCopiesOn(String node) throws IOException {
        return !new DatastoreArbiter(store, permits, node).list().volumes().isEmpty();
    }

    @Override
    public void revokeCopiesOn(String node) throws IOException {
        for (ReplicatedVolume listed :
                new DatastoreArbiter(store, permits, node).list().volumes()) {
            store.change(listed.name(), volume -> volume.with(volume.record().revoking(node)));
        }
    }

    public StatusSource statusSource() {
        return new StatusSource(
                "replicated volumes",
                () -> {
                    VolumeStatus.Report report = health.report();
                    return new StatusSource.Report(
                            report.problems(), Map.of(VolumeStatus.FIELD, StatusJson.tree(report.volumes())));
                },
                Map.of(VolumeStatus.FIELD, StatusJson.tree(List.of())));
    }

    @Override
    public String name() {
        return "replicated volumes";
    }

    @Override
    public List<Route> routes() {
        return List.of(
                new Route(Arbiter.PATH, List.of("GET", "POST"), Route.Access.NODES, this::serveNode),
                Route.of(PATH, List.of("POST"), Route.Access.ADMINISTRATORS, this::serveCommand));
    }

    private void serveNode(SupervisorCaller caller, Exchange exchange) throws IOException {
        Arbiter arbiter = new DatastoreArbiter(store, permits, Objects.requireNonNull(caller.nodeName()));
        if (exchange.method().equals("GET")) {
            respond(exchange, arbiter.list());
            return;
        }
        String body = new String(exchange.body().readNBytes(MAX_REQUEST_BYTES), StandardCharsets.UTF_8);
        respond(
                exchange,
                arbiter.send(ReplicationJson.read(body, Arbiter.Request.class)
                        .orElseThrow(() -> new RequestRejected(400, "the body is not a valid request of a copy"))));
    }

    private void serveCommand(Exchange exchange) throws IOException {
        UnaryOperator<String> parameter = name -> exchange.query().first(name).orElse("");
        String target = parameter.apply("volume");
        respond(
                exchange,
                switch (parameter.apply("operation")) {
                    case "list" -> health.report().volumes();
                    case "promote" ->
                        operations.promote(
                                target,
                                parameter.apply("node"),
                                exchange.query().strictFlag("acceptDataLoss"));
                    case "verify" -> operations.verify(target);
                    case "migrate" -> operations.migrate(target, parameter.apply("class"));
                    case "migrated" -> operations.isMigrated(target);
                    default -> throw new RequestRejected(400, "unknown operation");
                });
    }

    private static void respond(Exchange exchange, Object document) throws IOException {
        exchange.respond(
                200, "application/json", ReplicationJson.write(document).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {}
}
