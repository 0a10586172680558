package io.kvorum.backups.node;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.http.Exchange;
import io.kvorum.http.client.ServerJson;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.FileEndpoint;
import io.kvorum.restic.RepositoryFiles;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.restic.job.VolumeResult;
import io.kvorum.supervisor.RequestRejected;
import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.SupervisorCaller;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs jobs on nodes, and gives each node access to its job's repositories while the job lasts. Thread-safe. */
public final class NodeJobs {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
    private static final Duration SILENCE_LIMIT = Duration.ofSeconds(90);

    /** The time for a node to end its job after the timeout. */
    private static final Duration GRACE = Duration.ofSeconds(30);
    /** restic uses three connections. The limit keeps one node from taking all threads of a target. */
    private static final int MAX_REQUESTS = 6;

    /** A job's volume and its repository, which is null if the node needs no data. */
    public record Assignment(NodeJob.Item item, @Nullable RepositoryFiles repository) {}

    private record Grant(
            String node,
            String holder,
            NodeJob job,
            Map<String, NodeAccess> repositories,
            Semaphore requests,
            Map<String, VolumeResult> results,
            CountDownLatch end) {}

    private final UnaryOperator<String> kubelets;
    private final String serverUrls;
    private final UnaryOperator<String> holders;
    private final Duration timeout;
    private final Map<String, Grant> grants = new ConcurrentHashMap<>();

    /**
     * @param kubelets posts to a path of the node proxy, and returns the response
     * @param serverUrls the addresses at which a node may reach this server
     * @param holders distinguishes the hosts that have had a node name
     */
    public NodeJobs(
            UnaryOperator<String> kubelets, List<String> serverUrls, UnaryOperator<String> holders, Duration timeout) {
        this.kubelets = kubelets;
        this.serverUrls = String.join(",", serverUrls);
        this.holders = holders;
        this.timeout = timeout;
    }

    public Route route() {
        return new Route(NodeJob.PATH, List.of("GET", "PUT"), Route.Access.NODES, this::serve);
    }

    /** Returns a repository for this server's own node. */
    public Optional<RepositoryFiles> repository(String job, String volume) {
        return Optional.ofNullable(grants.get(job))
                .map(grant -> grant.repositories().get(volume));
    }

    /** Returns one result for each assignment, in their order, also if the node fails. */
    public List<VolumeResult> run(
            String node, NodeJob.Kind kind, List<Assignment> assignments, Consumer<String> progress)
            throws InterruptedException {
        Map<String, NodeAccess> repositories = new HashMap<>();
        for (Assignment each : assignments) {
            Optional.ofNullable(each.repository())
                    .ifPresent(files -> repositories.put(
                            each.item().volume().name(), new NodeAccess(files, kind == NodeJob.Kind.BACKUP)));
        }
        var job = new NodeJob(kind, assignments.stream().map(Assignment::item).toList(), timeout.toSeconds());
        var grant = new Grant(
                node,
                holders.apply(node),
                job,
                repositories,
                new Semaphore(MAX_REQUESTS),
                new ConcurrentHashMap<>(),
                new CountDownLatch(1));
        String id = UUID.randomUUID().toString();
        grants.put(id, grant);
        String failure = "the node reported no result";
        try {
            if (!assignments.isEmpty()) {
                await(id, grant, progress);
            }
        } catch (BackupFailed e) {
            failure = "node %s: %s".formatted(node, e.getMessage());
        } finally {
            grants.remove(id);
            repositories.values().forEach(NodeAccess::revoke);
        }
        String reason = failure;
        return job.items().stream()
                .map(item -> grant.results()
                        .getOrDefault(
                                item.volume().name(),
                                VolumeResult.of(item.volume().name(), reason)))
                .toList();
    }

    private void await(String id, Grant grant, Consumer<String> progress) throws InterruptedException {
        String path = "/api/v1/nodes/%s/proxy/backup?job=%s&backup=%b&server=%s"
                .formatted(
                        grant.node(),
                        id,
                        grant.job().kind() == NodeJob.Kind.BACKUP,
                        URLEncoder.encode(serverUrls, StandardCharsets.UTF_8));
        long start = System.nanoTime();
        long lastResponse = start;
        while (System.nanoTime() - start < timeout.plus(GRACE).toNanos()) {
            try {
                report(JsonMapper.shared().readTree(kubelets.apply(path)), progress);
                lastResponse = System.nanoTime();
            } catch (KubernetesClientException | JacksonException e) {
                if (e instanceof KubernetesClientException rejected && rejected.getCode() == 404) {
                    throw new BackupFailed("it was deleted, or does not run Kvorum", e);
                }
                if (System.nanoTime() - lastResponse > SILENCE_LIMIT.toNanos()) {
                    throw new BackupFailed("its kubelet does not respond", e);
                }
            }
            if (grant.end().await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                return;
            }
        }
        throw new BackupFailed("it did not finish within --backup-timeout");
    }

    private static void report(JsonNode response, Consumer<String> progress) {
        String error = response.path("error").asString("");
        if (!error.isEmpty()) {
            throw new BackupFailed(error);
        }
        progress.accept(response.path("progress").asString(""));
    }

    private void serve(SupervisorCaller caller, Exchange exchange) throws IOException {
        Grant grant = exchange.query()
                .first("job")
                .map(grants::get)
                .filter(each ->
                        each.node().equals(caller.nodeName()) && each.holder().equals(holders.apply(each.node())))
                .orElseThrow(() -> new RequestRejected(403, "this node has no such backup job"));
        if (!grant.requests().tryAcquire()) {
            throw new RequestRejected(429, "too many requests for one backup job");
        }
        try {
            Optional<String> volume = exchange.query().first("volume");
            if (volume.isPresent()) {
                new FileEndpoint(
                                volume.map(grant.repositories()::get)
                                        .orElseThrow(
                                                () -> new RequestRejected(
                                                        403,
                                                        "the volume's data is not in the target, or the server that stores it is down")))
                        .handle(exchange);
            } else if (exchange.method().equals("GET")) {
                ServerJson.respond(exchange, 200, grant.job());
            } else {
                receiveResults(grant, exchange);
            }
        } catch (JacksonException _) {
            throw new RequestRejected(400, "the results are invalid");
        } finally {
            grant.requests().release();
        }
    }

    private static void receiveResults(Grant grant, Exchange exchange) throws IOException {
        Set<String> volumes =
                grant.job().items().stream().map(item -> item.volume().name()).collect(Collectors.toSet());
        Stream.of(ServerJson.read(exchange.body().readAllBytes(), VolumeResult[].class))
                .filter(result -> result != null && volumes.contains(result.volume()))
                .forEach(result -> grant.results().put(result.volume(), result));
        if (exchange.query().first(NodeJob.PARTIAL).isEmpty()) {
            grant.end().countDown();
        }
        ServerJson.respond(exchange, 200, true);
    }
}
