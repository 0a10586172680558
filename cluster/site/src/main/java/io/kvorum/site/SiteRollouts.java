package io.kvorum.site;

import io.kvorum.http.Exchange;
import io.kvorum.http.client.ServerJson;
import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.BoundedCall;
import io.kvorum.site.Rollout.Phase;
import io.kvorum.status.workload.Availability;
import io.kvorum.status.workload.WorkloadObjects;
import io.kvorum.status.workload.WorkloadVersion;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.RequestRejected;
import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.ServerComponent;
import io.kvorum.supervisor.SupervisorCaller;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Serves {@code k3s upgrade} and the nodes' reports. On the leader, it advances the rollout and starts scheduled upgrades. Thread-safe. */
public final class SiteRollouts implements ServerComponent {
    /** POST starts an upgrade, GET returns the {@link Progress}, and DELETE cancels the rollout. */
    public static final String PATH = "/v1-k3s/upgrade";

    /** An agent gets the {@link Progress}, after it has posted any {@link Posted} report. */
    public static final String NODE_PATH = "/v1-k3s/upgrade-node";

    /** A change of this annotation makes an agent request the progress. It has no other effect. */
    public static final String ANNOTATION = "kvorum.io/rollout";

    static final String CANCELLATION = "an administrator has cancelled it";

    private static final Logger LOG = LoggerFactory.getLogger(SiteRollouts.class);
    private static final Duration ACTIVE_INTERVAL = Duration.ofSeconds(2);
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(10);
    private static final Duration CHANNEL_INTERVAL = Duration.ofMinutes(15);

    /** @param rollout the running or the last one */
    public record Progress(@Nullable Rollout rollout) {}

    /**
     * A node's report for the rollout with this ID.
     *
     * @param confirmed the node's version; empty while it may roll back
     */
    public record Posted(String id, @Nullable NodeReport report, String confirmed) {}

    /** This server's view of the cluster. */
    public record Server(
            Store store, ClusterApi api, String clusterId, Callable<WorkloadObjects> workloads, InstantSource clock) {}

    private final UpgradeSettings settings;
    private final UpgradePlanner planner;
    private final SiteRecord record;
    private final Server server;
    private final List<Route> otherRoutes;
    private final RolloutSteps steps;
    private final BackgroundTask task;
    private volatile boolean isLeader;
    private volatile boolean isActive;

    /** This and the next field belong to the task. */
    private String announced = "";

    private OptionalLong checkedNanos = OptionalLong.empty();

    /** @param otherRoutes are served with its own */
    public SiteRollouts(UpgradeSettings settings, UpgradePlanner planner, Server server, List<Route> otherRoutes) {
        this.otherRoutes = List.copyOf(otherRoutes);
        this.settings = settings;
        this.planner = planner;
        this.record = planner.record();
        this.server = server;
        this.steps = new RolloutSteps(settings.healthPeriod());
        this.task = BackgroundTask.named("site-rollout")
                .every(() -> isActive ? ACTIVE_INTERVAL : IDLE_INTERVAL)
                .expecting(IOException.class, StoreException.class)
                .backoff(ACTIVE_INTERVAL, IDLE_INTERVAL)
                .uninterruptible()
                .build(this::advance);
    }

    @Override
    public String name() {
        return "site rollouts";
    }

    @Override
    public void start() {
        server.store().onLeadership(fence -> isLeader = fence != null);
        task.start();
    }

    private void advance() throws IOException {
        isActive = isLeader && record.peek().active().isPresent();
        if (!isActive) {
            checkChannel();
            if (isLeader && !isActive) {
                record.release().advance(planner.status());
            }
            return;
        }
        Optional<Rollout> active = record.read().active();
        if (active.isPresent()) {
            announce(active.get());
            List<HealthProblem> problems = planner.status().get().problemDetails();
            List<WorkloadVersion> workloads = workloads();
            Rollout after = record.change(rollout -> steps.next(
                            rollout,
                            problems,
                            workloads,
                            windowOpenFor().isPresent(),
                            Duration.ofNanos(System.nanoTime())))
                    .rollout();
            if (after != null
                    && (after.phase() != active.get().phase()
                            || after.position() != active.get().position())) {
                LOG.atInfo()
                        .addKeyValue("subject", after.change().subject())
                        .addKeyValue("status", after.phase())
                        .addKeyValue("node", after.current())
                        .addKeyValue("reason", after.message())
                        .log("the rollout has advanced");
            }
        }
    }

    /** A failure is the problem {@code WorkloadsUnknown}, which holds up the rollout. */
    private List<WorkloadVersion> workloads() {
        return BoundedCall.start(IDLE_INTERVAL, server.workloads())
                .within(IDLE_INTERVAL)
                .map(objects -> new Availability(
                                objects, Set.of(), Set.of(), server.clock().instant())
                        .versions())
                .orElse(List.of());
    }

    private void announce(Rollout rollout) throws IOException {
        if (!announced.equals(rollout.id())) {
            ObjectNode patch = JsonMapper.shared().createObjectNode();
            patch.withObject("/metadata/annotations").put(ANNOTATION, rollout.id());
            for (String node : rollout.nodes()) {
                server.api().patch("/api/v1/nodes/" + node, patch);
            }
            announced = rollout.id();
        }
    }

    private Optional<Duration> windowOpenFor() {
        return settings.window().openFor(LocalDateTime.ofInstant(server.clock().instant(), ZoneId.systemDefault()));
    }

    private void checkChannel() {
        if (isLeader && settings.channel().isEmpty()) {
            record.noteChannel("");
        }
        if (!isLeader
                || settings.channel().isEmpty()
                || windowOpenFor()
                        .filter(time -> time.compareTo(settings.window().delayOf(server.clusterId())) >= 0)
                        .isEmpty()
                || checkedNanos.stream().anyMatch(last -> System.nanoTime() - last < CHANNEL_INTERVAL.toNanos())) {
            return;
        }
        checkedNanos = OptionalLong.of(System.nanoTime());
        try {
            isActive = !planner.start(new UpgradePlanner.Request("", settings.channel(), false, false), true)
                    .id()
                    .isEmpty();
            record.noteChannel("");
        } catch (IOException | RequestRejected e) {
            record.noteChannel(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public List<Route> routes() {
        return Stream.concat(
                        otherRoutes.stream(),
                        Stream.of(
                                Route.of(
                                        PATH,
                                        List.of("GET", "POST", "DELETE"),
                                        Route.Access.ADMINISTRATORS,
                                        this::serveCommand),
                                new Route(
                                        SiteRollouts.NODE_PATH, List.of("POST"), Route.Access.NODES, this::serveNode)))
                .toList();
    }

    private void serveCommand(Exchange exchange) throws IOException {
        Object response = switch (exchange.method()) {
            case "POST" -> startUpgrade(body(exchange, UpgradePlanner.Request.class));
            case "DELETE" -> cancel();
            default -> progress(record.peek());
        };
        ServerJson.respond(exchange, 200, response);
    }

    private UpgradePlanner.Plan startUpgrade(UpgradePlanner.Request request) {
        String channel = Stream.of(request.channel(), settings.channel(), "stable")
                .filter(name -> !name.isEmpty())
                .findFirst()
                .orElseThrow();
        try {
            return planner.start(
                    new UpgradePlanner.Request(request.version(), channel, request.dryRun(), request.retry()), false);
        } catch (IOException e) {
            throw new RequestRejected(400, String.valueOf(e.getMessage()));
        }
    }

    private Progress cancel() {
        if (record.read().active().isEmpty()) {
            throw new RequestRejected(400, "no upgrade or change of settings is running");
        }
        return progress(record.change(rollout -> switch (rollout.phase()) {
            case PREPARING -> rollout.at(Phase.CANCELLED, 0, CANCELLATION);
            case SWITCHING -> rollout.failing(CANCELLATION, false);
            case RETURNING, DONE, FAILED, CANCELLED -> rollout;
        }));
    }

    private void serveNode(SupervisorCaller caller, Exchange exchange) throws IOException {
        Posted posted = body(exchange, Posted.class);
        if (posted.report() != null && caller.nodeName() != null) {
            record.report(posted.id(), caller.nodeName(), posted.report());
        }
        if (caller.nodeName() != null) {
            record.release().confirm(caller.nodeName(), posted.confirmed());
        }
        ServerJson.respond(exchange, 200, progress(record.read()));
    }

    private static Progress progress(SiteState state) {
        return new Progress(state.rollout() == null ? null : state.rollout().withoutSettings());
    }

    /** @throws RequestRejected if the body is invalid */
    public static <T> T body(Exchange exchange, Class<T> type) throws IOException {
        try {
            return ServerJson.read(exchange.body().readNBytes(1 << 20), type);
        } catch (JacksonException _) {
            throw new RequestRejected(400, "the request is invalid");
        }
    }

    @Override
    public void close() {
        task.cancel();
    }
}
