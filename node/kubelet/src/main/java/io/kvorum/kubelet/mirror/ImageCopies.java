package io.kvorum.kubelet.mirror;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.image.ImagePlan;
import io.kvorum.client.image.NodeImages;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.PodState;
import io.kvorum.cri.CriException;
import io.kvorum.http.Exchange;
import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerJson;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.containerd.Blobs;
import io.kvorum.kubelet.image.ImageName;
import io.kvorum.kubelet.image.ImagePulls;
import io.kvorum.kubelet.image.RegistryPulls;
import io.kvorum.kubelet.image.SiteImages;
import io.kvorum.model.task.BackgroundTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.node.ObjectNode;

/**
 * Follows this node's {@link ImagePlan}: copies the images that it names, serves them to other nodes, and reports them in the Node. One
 * owner starts and closes it; any thread may call the other methods.
 */
public final class ImageCopies implements AutoCloseable {
    /** The beginning of the paths that other nodes call. */
    public static final String PEER_PATH = "/imageCopies/";

    private static final Logger LOG = LoggerFactory.getLogger(ImageCopies.class);
    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);
    private static final Duration WAITING_INTERVAL = Duration.ofSeconds(1);

    /** All nodes receive each report, so their rate is bounded for the whole cluster. */
    private static final Duration REPORT_PAUSE_PER_NODE = Duration.ofMillis(200);

    /** The leader plans less often for a larger cluster. */
    private static final int MAX_PROMPT_NODES = 50;

    private static final int MAX_PLAN_BYTES = 16 << 20;

    /** @param importCommand empty if the runtime is not the embedded containerd */
    public record Parts(RegistryPulls registry, ImagePulls.SpareImages spare, List<String> importCommand) {}

    private final KubeletConfig config;
    private final ObjectApi api;
    private final Informer<Node> nodes;
    private final KeptImages kept;
    private final LocalImages local;
    private final CopySpace space;
    private final ImageCopier copier;
    private final CopyFinder finder;
    private final CopyEndpoint endpoint;
    private final EarlyPulls earlyPulls;
    private final BackgroundTask copyTask;
    /** A pull can take hours, which must not delay the copies. */
    private final BackgroundTask pullTask;

    private final BackgroundTask reportTask =
            task("image-report").every(CHECK_INTERVAL).build(this::report);

    private volatile Supplier<SSLContext> tls = () -> {
        throw new IllegalStateException("the node has no client certificate yet");
    };
    private volatile @Nullable ServerClient client;
    private volatile BooleanSupplier arePodsPulling = () -> false;

    public ImageCopies(KubeletConfig config, Parts runtime, ObjectApi api, Informer<Node> nodes) {
        this.config = config;
        this.api = api;
        this.nodes = nodes;
        Path root = config.paths().containerdRoot();
        var turns = new PullTurns(config.identity().name());
        var peers = new PeerImages(
                name -> runtime.importCommand().isEmpty() ? Optional.empty() : nodes.find(ObjectKey.ofCluster(name)),
                this::client);
        this.kept = new KeptImages(config.paths().imagePlan());
        this.local = new LocalImages(
                runtime.registry().cri(), runtime.registry().records(), Blobs.of(config.paths()), this::architecture);
        this.space = new CopySpace(root, config.limits().diskThresholds());
        this.copier = new ImageCopier(
                local, new ImageCopier.Destination(root.resolve("image-copies"), runtime.importCommand()), space);
        this.finder = new CopyFinder(
                kept, local, runtime.spare(), new CopyFinder.Site(peers, turns, copier, this::expectsPlans));
        this.endpoint = new CopyEndpoint(local, kept, turns);
        this.earlyPulls = new EarlyPulls(
                runtime.registry(), finder, space, config.images().pullDeadline());
        this.copyTask = WantedLoop.build(
                task("image-copies"),
                kept,
                wanted -> wanted.pull() == null && !wanted.sources().isEmpty() && isMissing(wanted.key()),
                this::copy);
        this.pullTask = WantedLoop.build(
                task("early-pulls"), kept, wanted -> wanted.pull() != null && isMissing(wanted.key()), this::pull);
    }

    private static BackgroundTask.Builder task(String name) {
        return BackgroundTask.named(name)
                .expecting(CriException.class, KubernetesClientException.class, UncheckedIOException.class)
                .backoff(WAITING_INTERVAL, Duration.ofSeconds(10));
    }

    /** Call it before any pod starts. */
    public void start(BooleanSupplier arePodsPulling) {
        this.arePodsPulling = arePodsPulling;
        try {
            copier.cleanUp();
        } catch (IOException failure) {
            LOG.atWarn().setCause(failure).log("failed to delete the files of an interrupted image copy");
        }
        copyTask.start();
        pullTask.start();
        reportTask.start();
    }

    /** Supplies this node's client certificate for the other nodes. It is loaded when it is first needed. */
    public void identify(Supplier<SSLContext> identity) {
        tls = identity;
    }

    private ServerClient client() {
        ServerClient known = client;
        if (known == null) {
            known = new ServerClient(List.of(), tls.get());
            client = known;
        }
        return known;
    }

    public SiteImages forPods() {
        return finder;
    }

    /** Serves another node's request below {@link #PEER_PATH}, and authorizes it. */
    public void serveNode(Exchange exchange) throws IOException {
        try {
            endpoint.handle(exchange);
        } catch (CriException | IllegalArgumentException failure) {
            ServerJson.respondWithText(
                    exchange, failure instanceof CriException ? 503 : 400, String.valueOf(failure.getMessage()));
        }
    }

    /** Serves the leader's authorized request to {@link ImagePlan#ENDPOINT}. */
    public void receivePlan(Exchange exchange) throws IOException {
        if (!exchange.method().equals("PUT")) {
            ServerJson.respondWithText(exchange, 405, "use PUT to send a plan");
            return;
        }
        try {
            kept.follow(ServerJson.read(exchange.largeBody(MAX_PLAN_BYTES).readAllBytes(), ImagePlan.class));
        } catch (JacksonException _) { // The message may quote a pull secret.
            ServerJson.respondWithText(exchange, 400, "the plan is invalid");
            return;
        }
        copyTask.wake();
        pullTask.wake();
        reportTask.wake();
        ServerJson.respondWithText(exchange, 200, "ok");
    }

    /** Returns the references of the images that the plan wants on this node. */
    public Set<String> references() {
        return referencesOf(kept.plan().wanted().stream().map(ImagePlan.Wanted::key));
    }

    /** Returns the references of the images that these pods run or will run. */
    public Set<String> referencesOf(List<Pod> pods) {
        return referencesOf(pods.stream()
                .filter(pod -> !PodState.isFinished(pod))
                .flatMap(
                        pod -> NodeImages.imagesOf(pod.getSpec()).stream().map(image -> ImagePlan.Key.of(pod, image))));
    }

    private Set<String> referencesOf(Stream<ImagePlan.Key> keys) {
        return keys.filter(key -> ImageName.isValid(key.image()))
                .map(key -> kept.of(key)
                        .map(run -> run.version().reference(key.image()))
                        .orElse(key.image()))
                .collect(Collectors.toSet());
    }

    /** Returns true if copies must give way to other data. */
    public boolean isDiskTight() {
        return space.isTight();
    }

    /** Reports that images may have been removed. */
    public void imagesChanged() {
        reportTask.wake();
    }

    private boolean isMissing(ImagePlan.Key key) {
        return finder.lastRun(key)
                .map(run -> !local.has(key, run.version()))
                .orElseGet(() -> !local.hasName(key) && !finder.isBundled(key));
    }

    private void awaitPods() throws InterruptedException {
        while (arePodsPulling.getAsBoolean()) {
            Thread.sleep(WAITING_INTERVAL);
        }
    }

    private void copy(ImagePlan.Wanted wanted) throws InterruptedException {
        awaitPods();
        if (wanted.run() != null) {
            var _ = finder.hold(wanted.key(), wanted.run(), false);
        } else {
            var _ = finder.obtain(wanted.key(), false);
        }
        reportTask.wake();
    }

    private void pull(ImagePlan.Wanted wanted) throws InterruptedException {
        awaitPods();
        ImagePlan.Key key = wanted.key();
        if (finder.obtain(key, false).isEmpty() && ImageName.isValid(key.image())) {
            earlyPulls.pull(key, Objects.requireNonNull(wanted.pull()).secrets());
        }
        reportTask.wake();
    }

    private void report() throws InterruptedException {
        ImagePlan plan = kept.plan();
        for (ImagePlan.Wanted wanted : plan.wanted()) {
            kept.noteOwnImport(wanted.key(), local.describe(wanted.key()));
            finder.lastRun(wanted.key())
                    .filter(run -> local.has(wanted.key(), run.version()))
                    .ifPresent(run -> kept.keep(wanted.key(), run));
        }
        kept.retain(entry -> local.has(entry.key(), entry.run().version()));
        List<String> keys = Stream.concat(
                        kept.entries().stream().map(KeptImages.Entry::key),
                        plan.wanted().stream()
                                .map(ImagePlan.Wanted::key)
                                .filter(key -> kept.of(key).isEmpty() && (local.hasName(key) || finder.isBundled(key))))
                .map(key -> NodeImages.key(key.namespace(), key.image()))
                .toList();
        try {
            kept.save();
        } finally { // A full disk must not keep the report from changing.
            publish(NodeImages.of(keys, plan.requiresRegistry()));
        }
    }

    private void publish(NodeImages images) throws InterruptedException {
        int size = nodes.all().size();
        Optional<NodeImages> published = ownNode().map(NodeImages::of);
        if (published.isEmpty()
                || published.get().equals(images)
                || kept.plan().equals(ImagePlan.UNKNOWN)
                || (size < 2 && !published.get().isReported())) {
            return;
        }
        ObjectNode patch = Json.object();
        patch.withObject("/metadata/annotations").put(NodeImages.ANNOTATION, images.text());
        api.mergePatch(Node.class, ObjectKey.ofCluster(config.identity().name()), patch.toString());
        Thread.sleep(REPORT_PAUSE_PER_NODE.multipliedBy(Math.min(size, 1000)));
    }

    private boolean expectsPlans() {
        int size = nodes.all().size();
        return size > 1 && size <= MAX_PROMPT_NODES && !kept.plan().equals(ImagePlan.UNKNOWN);
    }

    private Optional<Node> ownNode() {
        return nodes.find(ObjectKey.ofCluster(config.identity().name()));
    }

    private String architecture() {
        return ownNode()
                .map(node -> node.getStatus().getNodeInfo().getArchitecture())
                .orElse("");
    }

    @Override
    public void close() {
        copyTask.cancel();
        pullTask.cancel();
        reportTask.close();
    }
}
