package io.kvorum.kubelet.server;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodListBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.image.ImagePlan;
import io.kvorum.client.volume.LocalPathConfig;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.CriException;
import io.kvorum.cri.runtime.AttachRequest;
import io.kvorum.cri.runtime.Container;
import io.kvorum.cri.runtime.ContainerState;
import io.kvorum.cri.runtime.ContainerStatus;
import io.kvorum.cri.runtime.ExecRequest;
import io.kvorum.cri.runtime.PodSandbox;
import io.kvorum.files.DataMount;
import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.http.QueryParameters;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.config.KubeletOptions;
import io.kvorum.kubelet.csi.CsiVolumeStatistics;
import io.kvorum.kubelet.desired.PodSource;
import io.kvorum.kubelet.linux.CgroupDriver;
import io.kvorum.kubelet.linux.HostInfo;
import io.kvorum.kubelet.meter.KubeletMeters;
import io.kvorum.kubelet.mirror.ImageCopies;
import io.kvorum.kubelet.probe.ProbeResults;
import io.kvorum.kubelet.server.metrics.ComponentMetrics;
import io.kvorum.kubelet.server.metrics.ContainerMetrics;
import io.kvorum.kubelet.server.metrics.KubeletMetrics;
import io.kvorum.kubelet.server.metrics.OperationMetrics;
import io.kvorum.kubelet.server.metrics.ResourceMetrics;
import io.kvorum.kubelet.server.metrics.StatsSummary;
import io.kvorum.kubelet.server.metrics.VolumeMetrics;
import io.kvorum.kubelet.volume.LocalPathRoots;
import io.kvorum.nodestate.replaced.KeptItem;
import io.kvorum.nodestate.replaced.ReplacedDataUpkeep;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The kubelet API on port 10250, for requests that {@link KubeletAuth} allows. One virtual thread per request. */
public final class KubeletEndpoint implements Endpoint {
    private static final Set<String> DEBUGGING_PATHS =
            Set.of("run", "exec", "attach", "portForward", "containerLogs", "logs", "runningpods", "configz");

    private static final Set<String> READ_ONLY_PATHS = Set.of("healthz", "pods", "stats", "metrics");

    private final CriClient cri;
    private final KubeletConfig config;
    private final ContainerLookup directory;
    private final ResourceMetrics metrics;
    private final StatsSummary summary;
    private final ContainerMetrics containerMetrics;
    private final KubeletMetrics agentMetrics;
    private final OperationMetrics operationMetrics;
    private final ComponentMetrics componentMetrics;
    private final NodeLogs nodeLogs = new NodeLogs(Path.of("/var/log"));
    private final StreamProxy streams;
    private final Supplier<List<Pod>> pods;
    private final KubernetesClient client;
    private final CgroupDriver cgroupDriver;
    private final LocalVolumesEndpoint localVolumes;
    private final KubeletAuth callers;
    private final HealthEndpoint health;
    private final ImageCopies images;
    private final InstantSource clock;
    private volatile Endpoint backups = exchange -> text(exchange, 404, "404 page not found");

    /**
     * The node state that the API serves.
     *
     * @param pods the pods from the API server
     * @param probes their probe results
     * @param claimDirectories the directories of their claims' volumes
     * @param drivers the volume statistics from CSI drivers
     * @param answeringNodes the reachability of other nodes, by name
     */
    public record NodeFacts(
            Supplier<List<Pod>> pods,
            ProbeResults probes,
            Supplier<SortedMap<ObjectKey, Path>> claimDirectories,
            CsiVolumeStatistics drivers,
            Supplier<SortedMap<String, Boolean>> answeringNodes,
            CgroupDriver cgroupDriver,
            KubeletMeters meters,
            HealthEndpoint health,
            ReplacedDataUpkeep keptData,
            ImageCopies images) {}

    /** @param client authenticates as the node; used to review callers */
    public KubeletEndpoint(
            CriClient cri, KubeletConfig config, NodeFacts facts, KubernetesClient client, InstantSource clock) {
        this.cri = cri;
        this.directory = new ContainerLookup(cri, facts.pods());
        this.config = config;
        this.streams = new StreamProxy(config.limits().get(KubeletOptions.STREAMING_IDLE_TIMEOUT));
        this.metrics = new ResourceMetrics(cri, new HostInfo());
        VolumeMetrics volumes = new VolumeMetrics(facts.claimDirectories(), facts.drivers()::of);
        this.summary = new StatsSummary(cri, facts.pods(), volumes, config, facts.cgroupDriver());
        this.containerMetrics = new ContainerMetrics(
                cri, facts.pods(), facts.cgroupDriver(), config.paths().kubelet());
        this.agentMetrics = new KubeletMetrics(cri, config.identity(), facts.probes(), volumes, facts.answeringNodes());
        this.operationMetrics = new OperationMetrics(facts.meters(), config.monitoring(), clock);
        this.componentMetrics = new ComponentMetrics(config.identity().productVersion(), client);
        this.cgroupDriver = facts.cgroupDriver();
        this.localVolumes = new LocalVolumesEndpoint(
                new LocalPathRoots(
                        config.paths().localVolumes(),
                        () -> new ObjectApi(client).find(ConfigMap.class, LocalPathConfig.KEY)),
                facts.keptData(),
                config.isDrill());
        this.pods = facts.pods();
        this.health = facts.health();
        this.images = facts.images();
        this.client = client;
        this.callers = new KubeletAuth(new ApiReviews(client, config.identity().name()), clock);
        this.clock = clock;
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        if (exchange.path().startsWith(ImageCopies.PEER_PATH)) {
            images.serveNode(exchange);
            return;
        }
        switch (callers.judge(exchange)) {
            case WELCOME -> serve(exchange);
            case UNKNOWN -> text(exchange, 401, "Unauthorized");
            case FORBIDDEN -> text(exchange, 403, "Forbidden");
        }
    }

    public void serveBackups(Endpoint endpoint) {
        backups = endpoint;
    }

    /** Serves an anonymous request to the read-only port. */
    public void serveReadOnly(Exchange exchange) throws IOException {
        if (READ_ONLY_PATHS.contains(exchange.path().substring(1).split("/", 2)[0])) {
            serve(exchange);
        } else {
            text(exchange, 404, "404 page not found");
        }
    }

    /** Serves an authorized request. */
    void serve(Exchange exchange) throws IOException {
        List<String> path = List.of(exchange.path().substring(1).split("/"));
        if (DEBUGGING_PATHS.contains(path.getFirst())
                && !config.limits().get(KubeletOptions.ENABLE_DEBUGGING_HANDLERS)) {
            text(exchange, 405, "Debug endpoints are disabled.");
            return;
        }
        if (path.getFirst().equals("logs") && !config.limits().get(KubeletOptions.ENABLE_SYSTEM_LOG_HANDLER)) {
            text(exchange, 405, "logs endpoint is disabled.");
            return;
        }
        try {
            switch (path.getFirst()) {
                case "healthz" -> health.handle(exchange);
                case "pods", "runningpods" -> exchange.respond(200, "application/json", bytes(podList()));
                case "containerLogs" -> logs(exchange, path);
                case "logs" -> nodeLogs.serve(exchange);
                case "exec" -> exec(exchange, path);
                case "attach" -> attach(exchange, path);
                case "portForward" -> portForward(exchange, path);
                case "stats" -> stats(exchange, path);
                case "configz" ->
                    exchange.respond(
                            200,
                            "application/json",
                            bytes(Configz.of(config, cgroupDriver).toString()));
                case "metrics" -> metrics(exchange, path);
                case ImagePlan.ENDPOINT -> images.receivePlan(exchange);
                case "backup" -> backups.handle(exchange);
                case "localVolumes", "keptVolumes" -> localVolumes.serveDirectory(exchange, path.getLast());
                case KeptItem.ENDPOINT -> localVolumes.serveKeptData(exchange);
                default -> text(exchange, 404, "404 page not found");
            }
        } catch (CriException | DataMount.NotMounted failure) {
            if (!exchange.isCommitted()) {
                text(exchange, 500, String.valueOf(failure.getMessage()));
            }
        } catch (IllegalArgumentException malformed) {
            if (exchange.isCommitted()) {
                throw malformed;
            }
            text(exchange, 400, String.valueOf(malformed.getMessage()));
        }
    }

    private void stats(Exchange exchange, List<String> path) throws IOException {
        if (path.size() == 1 || path.get(1).equals("summary")) {
            exchange.respond(
                    200, "application/json", bytes(summary.at(clock.instant()).toString()));
        } else {
            text(exchange, 404, "404 page not found");
        }
    }

    private void metrics(Exchange exchange, List<String> path) throws IOException {
        Optional<String> text = switch (String.join("/", path.subList(1, path.size()))) {
            case "" -> Optional.of(agentMetrics.text(operationMetrics, componentMetrics, health.tasks()));
            case "probes" -> Optional.of(agentMetrics.probes());
            case "resource" -> Optional.of(metrics.text());
            case "slis" ->
                Optional.of(ComponentMetrics.indicators(health.tasks().broken().isEmpty()));
            case "cadvisor" -> Optional.of(containerMetrics.text(clock.instant()));
            default -> Optional.empty();
        };
        if (text.isPresent()) {
            exchange.respond(200, "text/plain; version=0.0.4", bytes(text.get()));
        } else {
            text(exchange, 404, "404 page not found");
        }
    }

    private String podList() {
        return client.getKubernetesSerialization()
                .asJson(new PodListBuilder()
                        .withNewMetadata()
                        .endMetadata()
                        .withItems(pods.get().stream()
                                .map(pod -> pod.edit()
                                        .editMetadata()
                                        .withAnnotations(PodSource.annotations(pod))
                                        .endMetadata()
                                        .build())
                                .toList())
                        .build());
    }

    private static void text(Exchange exchange, int status, @org.jspecify.annotations.Nullable String text)
            throws IOException {
        exchange.respond(status, "text/plain; charset=utf-8", bytes(String.valueOf(text)));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private void logs(Exchange exchange, List<String> path) throws IOException {
        if (path.size() != 4) {
            text(exchange, 404, "404 page not found");
            return;
        }
        String pod = path.get(2);
        String container = path.get(3);
        LogRequest request = LogRequest.of(exchange.query(), clock.instant());
        List<Container> found = directory.containers(path.get(1), pod, container);
        Optional<String> id = request.previous()
                ? previous(path.get(1), pod, container, found)
                : found.stream().findFirst().map(Container::getId);
        Optional<ContainerStatus> status = id.flatMap(directory::status);
        if (status.isEmpty()) {
            String why = request.previous()
                    ? "previous terminated container \"%s\" in pod \"%s\" not found".formatted(container, pod)
                    : "container \"%s\" in pod \"%s\" is %s"
                            .formatted(container, pod, WaitingReason.reason(pods.get(), path.get(1), pod, container));
            text(exchange, 400, why);
            return;
        }
        sendLog(exchange, request, status.get());
    }

    /**
     * Returns the previous container, which is the one in {@code lastState}. During a back-off, the previous container is also the
     * newest one.
     */
    private Optional<String> previous(String namespace, String pod, String container, List<Container> found) {
        return WaitingReason.statusOf(pods.get(), namespace, pod, container)
                .map(status -> status.getLastState())
                .map(state -> state.getTerminated())
                .map(ended -> ended.getContainerID())
                .flatMap(reported -> found.stream()
                        .map(Container::getId)
                        .filter(id -> reported.endsWith("://" + id))
                        .findFirst());
    }

    private void sendLog(Exchange exchange, LogRequest request, ContainerStatus status) throws IOException {
        Path file = Path.of(status.getLogPath());
        if (!Files.exists(file)) {
            text(
                    exchange,
                    404,
                    "the log of container %s was not found"
                            .formatted(status.getMetadata().getName()));
            return;
        }
        exchange.responseHeaders().set("Content-Type", "text/plain; charset=utf-8");
        try (OutputStream out = exchange.respond(200)) {
            out.flush();
            LogStream.send(
                    file,
                    request,
                    () -> directory
                            .status(status.getId())
                            .filter(now -> now.getState() == ContainerState.CONTAINER_RUNNING)
                            .isPresent(),
                    out);
        }
    }

    /** Finds the running container that a request path names. The path may have the pod's UID before the container name. */
    private Optional<Container> running(List<String> path) {
        return path.size() < 4
                ? Optional.empty()
                : directory.containers(path.get(1), path.get(2), path.getLast()).stream()
                        .filter(container -> container.getState() == ContainerState.CONTAINER_RUNNING)
                        .findFirst();
    }

    private void exec(Exchange exchange, List<String> path) throws IOException {
        Optional<Container> container = running(path);
        if (container.isEmpty()) {
            text(exchange, 500, "container not found (\"%s\")".formatted(path.getLast()));
            return;
        }
        QueryParameters query = exchange.query();
        boolean tty = query.flag("tty");
        String url = cri.exec(ExecRequest.newBuilder()
                .setContainerId(container.get().getId())
                .addAllCmd(query.all("command"))
                .setTty(tty)
                .setStdin(query.flag("input") || query.flag("stdin"))
                .setStdout(query.flag("output") || query.flag("stdout"))
                .setStderr(!tty && (query.flag("error") || query.flag("stderr")))
                .build());
        streams.serve(exchange, URI.create(url), "");
    }

    private void attach(Exchange exchange, List<String> path) throws IOException {
        Optional<Container> container = running(path);
        if (container.isEmpty()) {
            text(exchange, 500, "container not found (\"%s\")".formatted(path.getLast()));
            return;
        }
        QueryParameters query = exchange.query();
        boolean tty = query.flag("tty");
        String url = cri.attach(AttachRequest.newBuilder()
                .setContainerId(container.get().getId())
                .setTty(tty)
                .setStdin(query.flag("input") || query.flag("stdin"))
                .setStdout(query.flag("output") || query.flag("stdout"))
                .setStderr(!tty && (query.flag("error") || query.flag("stderr")))
                .build());
        streams.serve(exchange, URI.create(url), "");
    }

    private void portForward(Exchange exchange, List<String> path) throws IOException {
        Optional<PodSandbox> sandbox =
                path.size() < 3 ? Optional.empty() : directory.readySandbox(path.get(1), path.get(2));
        if (sandbox.isEmpty()) {
            text(exchange, 404, "pod not found (\"%s\")".formatted(path.getLast()));
            return;
        }
        List<String> ports = exchange.query().all("port").stream()
                .flatMap(value -> List.of(value.split(",")).stream())
                .toList();
        String url = cri.portForward(
                sandbox.get().getId(), ports.stream().map(Integer::parseInt).toList());
        String query = ports.stream().map(port -> "port=" + port).collect(Collectors.joining("&"));
        streams.serve(exchange, URI.create(url), query);
    }
}
