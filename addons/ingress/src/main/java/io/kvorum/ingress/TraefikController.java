package io.kvorum.ingress;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ApiResource;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.InformerScope;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.LabelSelectors;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.objects.TrustedPlacement;
import io.kvorum.client.reconcile.ControlLoop;
import io.kvorum.client.reconcile.Result;
import io.kvorum.ingress.migration.NginxObjects;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps Traefik installed as the HelmChartConfig {@code traefik} specifies. One instance per leader term, created before the informers
 * start. Reads nodes, pods, its namespace and that HelmChartConfig; writes Traefik's objects and events.
 */
public final class TraefikController implements AutoCloseable {
    /** The name for {@code --disable}. */
    public static final String NAME = Names.TRAEFIK;

    private static final Duration UNTIL_SERVED = Duration.ofMillis(200);
    private static final Duration DURING_ROLLOUT = Duration.ofSeconds(10);
    /** The polling interval for Secrets with values. Watching all Secrets would use too much memory. */
    private static final Duration SECRET_POLL = Duration.ofSeconds(15);
    /** The interval of the periodic reconciliation that recreates deleted objects. */
    private static final Duration RESYNC = Duration.ofMinutes(1);

    /**
     * The work queue key for all node changes. The number of replicas depends on all nodes, so node changes are handled together, and
     * less often in a larger cluster.
     */
    private static final ObjectKey NODES = ObjectKey.ofCluster("nodes");

    private static final Duration PAUSE_PER_NODE = Duration.ofMillis(20);
    private static final int MAX_PAUSE_NODES = 500;

    private final ObjectApi api;
    private final boolean hasServiceLb;
    private final TrustedPlacement.Leader leader;
    private final RolloutMonitor rollout;
    private final Installation installation;
    private final CrdInstaller traefikKinds;
    private final CrdInstaller gatewayKinds;
    private final Informer<Node> nodes;
    private final Informer<Pod> pods;
    private final Informer<Namespace> namespaces;
    /** Informers that are separate from those that controllers wait for, because the Helm controller and its kinds may be disabled. */
    private final Informers optionalInformers;

    private final EventRecorder events;
    private final ValuesReview review;
    private final ControlLoop loop;
    private long pauseEndNanos = System.nanoTime();

    public TraefikController(
            KubernetesClient client,
            Informers informers,
            boolean hasServiceLb,
            TrustedPlacement.Leader leader,
            InstantSource clock) {
        this.api = new ObjectApi(client);
        this.hasServiceLb = hasServiceLb;
        this.installation = new Installation(api);
        this.traefikKinds = CrdInstaller.ofTraefik(api);
        this.gatewayKinds = CrdInstaller.ofGatewayApi(api);
        this.events = new EventRecorder(api, "traefik-controller", leader.name(), clock);
        this.leader = leader;
        this.rollout = new RolloutMonitor(api, events, System::nanoTime);
        this.review = new ValuesReview(api, installation, gatewayKinds, events, System::nanoTime);
        this.loop = new ControlLoop(NAME, 1, key -> key.equals(NODES) ? nodesChanged() : reconcile());
        this.nodes = informers.of(Node.class).onChange((before, after) -> {
            if (!isSameForPlacement(before, after)) {
                loop.enqueue(NODES);
            }
        });
        this.pods = informers
                .of(Pod.class)
                .onChange((before, after) ->
                        enqueueIf(before != null && isTraefik(before) && (after == null || !PodState.isActive(after))));
        this.namespaces = informers
                .of(Namespace.class)
                .onChange((before, after) ->
                        enqueueIf(after != null && ObjectKey.of(after).equals(TrustedPlacement.NAMESPACE)));
        this.optionalInformers = new Informers(client);
        optionalInformers
                .of(HelmChartConfig.class, InformerScope.namespace(Names.NAMESPACE))
                .onChange((before, after) -> enqueueIf(true));
    }

    /** True if the cluster has the packaged ingress. */
    public static boolean isInstalled(KubernetesClient client) {
        return new Installation(new ObjectApi(client)).exists();
    }

    /** Starts removing the packaged ingress, for {@code --disable traefik}. */
    public static ControlLoop startRemoval(KubernetesClient client) {
        var api = new ObjectApi(client);
        var loop = new ControlLoop("traefik-removal", 1, _ -> {
            new Installation(api).remove();
            ProblemReport.clearAll(api);
            NginxObjects.remove(api);
            CrdInstaller.ofTraefik(api).release();
            return Result.done();
        });
        loop.start();
        loop.enqueue(Names.KEY);
        return loop;
    }

    public void start() {
        loop.start();
        loop.enqueue(Names.KEY);
    }

    private static boolean isTraefik(Pod pod) {
        Map<String, String> labels = pod.getMetadata().getLabels();
        return Names.NAMESPACE.equals(pod.getMetadata().getNamespace())
                && LabelSelectors.matches(
                        Map.of(Names.NAME_LABEL, Names.TRAEFIK, Names.INSTANCE_LABEL, Names.INSTANCE), labels);
    }

    private static boolean isSameForPlacement(@Nullable Node before, @Nullable Node after) {
        return before != null
                && after != null
                && Objects.equals(before.getSpec(), after.getSpec())
                && Objects.equals(
                        before.getMetadata().getLabels(), after.getMetadata().getLabels());
    }

    private void enqueueIf(boolean matters) {
        if (matters) {
            loop.enqueue(Names.KEY);
        }
    }

    private Result nodesChanged() {
        Duration pause = Duration.ofNanos(pauseEndNanos - System.nanoTime());
        if (pause.isPositive()) {
            return Result.again(pause);
        }
        loop.enqueue(Names.KEY);
        return Result.done();
    }

    private Result reconcile() {
        Optional<Namespace> system = namespaces.find(TrustedPlacement.NAMESPACE);
        if (system.isEmpty() || !nodes.isListed() || !pods.isListed()) {
            return Result.again(UNTIL_SERVED);
        }
        if (installation.isForeign()) {
            ProblemReport.clearAll(api);
            return Result.again(RESYNC);
        }
        watchConfiguration();
        traefikKinds.ensure();
        NginxObjects.remove(api);
        Optional<HelmChartConfig> config = api.find(HelmChartConfig.class, Names.KEY);
        ClusterState site = site(system.get());
        deleteUntrustedPods();
        pauseEndNanos = System.nanoTime()
                + PAUSE_PER_NODE.toNanos() * Math.min(site.nodes().size(), MAX_PAUSE_NODES);
        Optional<ValuesReview.Choice> chosen;
        try {
            chosen = review.choose(config, site);
            chosen.ifPresent(this::install);
        } catch (Installation.NotServedYet e) {
            return Result.again(UNTIL_SERVED);
        }
        // values may be rejected only because a kind or a Secret does not exist yet
        if (rollout.check(config) || chosen.isEmpty()) {
            return Result.again(DURING_ROLLOUT);
        }
        return Result.again(config.filter(HelmChartConfig::readsSecrets).isPresent() ? SECRET_POLL : RESYNC);
    }

    private void watchConfiguration() {
        try {
            optionalInformers.start(Duration.ZERO);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Deletes the pods of nodes that are no longer trusted. With fewer replicas, the ReplicaSet might delete another pod instead. */
    private void deleteUntrustedPods() {
        pods.inNamespace(Names.NAMESPACE).stream()
                .filter(pod -> isTraefik(pod) && !PodState.isDeleting(pod) && PodState.isScheduled(pod))
                .filter(pod -> TrustedPlacement.isRestricted(pod.getSpec()))
                .filter(pod -> nodes.find(ObjectKey.ofCluster(pod.getSpec().getNodeName()))
                        .filter(node -> !TrustedPlacement.selects(pod.getSpec(), node))
                        .isPresent())
                .forEach(pod -> api.delete(pod, ObjectApi.Dependents.BACKGROUND));
    }

    private ClusterState site(Namespace system) {
        Set<String> nodesWithPod = pods.inNamespace(Names.NAMESPACE).stream()
                .filter(pod -> isTraefik(pod) && PodState.isActive(pod) && PodState.isScheduled(pod))
                .map(pod -> pod.getSpec().getNodeName())
                .collect(Collectors.toSet());
        boolean hasOtherClass = api.findAt(ApiResource.of(IngressClass.class).path()).stream()
                .flatMap(list -> list.path("items").valueStream())
                .anyMatch(each -> !Names.isOwned(each));
        boolean hasTcpRouteOnMetrics = api.findAt("/apis/traefik.io/v1alpha1/ingressroutetcps").stream()
                .flatMap(list -> list.path("items").valueStream())
                .filter(route -> !route.at("/metadata/namespace").asString("").equals(Names.NAMESPACE))
                .flatMap(route -> route.at("/spec/entryPoints").valueStream())
                .anyMatch(name -> name.asString("").equals(InternalEntryPoints.METRICS));
        List<Node> all = nodes.all();
        return new ClusterState(
                all,
                nodesWithPod,
                hasOtherClass,
                hasServiceLb,
                TrustedPlacement.of(system, all, leader),
                Integer.toHexString(system.getMetadata().getUid().hashCode()),
                hasTcpRouteOnMetrics,
                ObjectLocator.byDiscovery(api));
    }

    private void install(ValuesReview.Choice choice) {
        if (choice.release().hasGatewayApi()) {
            gatewayKinds.ensure();
        }
        installation.apply(choice.values(), choice.release().manifests());
    }

    @Override
    public void close() {
        loop.close();
        optionalInformers.close();
        events.close();
    }
}
