package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.MemoryApi;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.image.NodeImages;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.ControlLoop;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.deployment.DeploymentController;
import io.kvorum.controllers.job.JobController;
import io.kvorum.controllers.replicaset.ReplicaController;
import io.kvorum.http.Exchange;
import io.kvorum.scheduler.Scheduler;
import io.kvorum.scheduler.SchedulerConfig;
import io.kvorum.scheduler.SchedulerObserver;
import io.kvorum.scheduler.placement.RequiredImages;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** An in-memory API server with the scheduler, the workload controllers and fake kubelets. The test runs the passes of one more controller. */
final class ScheduledCluster implements AutoCloseable {
    private static final List<Class<? extends HasMetadata>> KINDS =
            List.of(Node.class, Pod.class, Deployment.class, ReplicaSet.class, Job.class, PodDisruptionBudget.class);

    final MemoryApi server = new MemoryApi(InstantSource.system());
    final KubernetesClient client = Clients.inProcess(server, List.of());
    final ObjectApi api = new ObjectApi(client);

    /** The nodes on which pods cannot pull their images, and those on which they do not become ready. */
    final Set<String> offline = ConcurrentHashMap.newKeySet();

    final Set<String> unready = ConcurrentHashMap.newKeySet();

    /** The status codes of the responses to evictions and dry runs. */
    volatile int evictionCode = 201;

    volatile int dryRunCode = 201;

    private final AtomicLong nanos = new AtomicLong();
    private final Informers informers = new Informers(client);
    private final EventRecorder events = new EventRecorder(api, "test", "", InstantSource.system());
    private final ControllerContext context =
            new ControllerContext(api, informers, events, InstantSource.system(), nanos::get);
    private final List<Controller> controllers = List.of(
            new DeploymentController(context), ReplicaController.ofReplicaSets(context), new JobController(context));
    private final Scheduler scheduler = new Scheduler(
            client,
            informers,
            SchedulerConfig.defaults(new Random(7), "test", (_, _, _) -> false),
            new SchedulerObserver() {},
            InstantSource.system());
    private final ControlLoop kubelets = new ControlLoop("kubelets", 1, this::run);
    private final Set<String> delivered = ConcurrentHashMap.newKeySet();
    private KeyedController tested;

    ScheduledCluster(Function<ControllerContext, KeyedController> controller) {
        server.intercept(this::handle);
        informers
                .of(Pod.class)
                .onChange((before, after) -> kubelets.enqueue(ObjectKey.of(after == null ? before : after)));
        tested = controller.apply(context);
        KINDS.forEach(
                kind -> informers.of(kind).onChange((_, after) -> delivered.add(after == null ? "" : version(after))));
        try {
            scheduler.start();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        controllers.forEach(Controller::start);
        kubelets.start();
    }

    /** Replaces the tested controller, as a new leader does. */
    void lead(Function<ControllerContext, KeyedController> controller) {
        tested = controller.apply(context);
    }

    /** Lets the time pass, and runs one pass on current caches. */
    Result passAfter(Duration time) {
        eventually(() -> assertThat(
                        KINDS.stream().flatMap(kind -> list(kind).stream()).map(ScheduledCluster::version))
                .allMatch(delivered::contains));
        nanos.addAndGet(time.toNanos());
        return tested.reconcile(ObjectKey.ofCluster("pass"));
    }

    void addNode(String name, String... images) {
        create(Node.class, """
                metadata: {name: %1$s, labels: {kubernetes.io/hostname: %1$s}}
                spec: {}
                status: {allocatable: {cpu: "4", memory: 8Gi, pods: "110"}, conditions: [{type: Ready, status: "True"}]}
                """.formatted(name));
        setImages(name, images);
    }

    void setImages(String node, String... images) {
        List<String> keys =
                Stream.of(images).map(image -> NodeImages.key("default", image)).toList();
        changeNode(
                node,
                live -> live.getMetadata()
                        .getAnnotations()
                        .put(NodeImages.ANNOTATION, NodeImages.of(keys, false).text()));
    }

    void changeNode(String name, Consumer<Node> change) {
        Node node = api.find(Node.class, ObjectKey.ofCluster(name)).orElseThrow();
        change.accept(node);
        api.update(node);
        // The scheduler must know the node before the next pod arrives.
        eventually(() -> assertThat(list(Node.class)).allMatch(each -> delivered.contains(version(each))));
    }

    <T extends HasMetadata> void create(Class<T> kind, String yaml) {
        String type = "apiVersion: %s\nkind: %s\n".formatted(HasMetadata.getApiVersion(kind), kind.getSimpleName());
        api.create(client.getKubernetesSerialization().unmarshal(type + yaml, kind));
    }

    /** Creates the Deployment {@code web}; the other arguments are further fields of its spec and of its pods' spec. */
    void deploy(int replicas, String spec, String podSpec) {
        create(Deployment.class, """
                metadata: {name: web, namespace: default}
                spec: {replicas: %d, selector: {matchLabels: {app: web}},
                  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: main, image: "web:1"}], %s}}, %s}
                """.formatted(replicas, podSpec, spec));
    }

    /** Waits until the pods are exactly those described, such as {@code a Ready} or {@code b ImagePullBackOff}. */
    void awaitPods(String... states) {
        eventually(
                () -> assertThat(list(Pod.class)).map(ScheduledCluster::state).containsExactlyInAnyOrder(states));
    }

    List<String> podNames() {
        return list(Pod.class).stream().map(pod -> pod.getMetadata().getName()).toList();
    }

    <T extends HasMetadata> List<T> list(Class<T> kind) {
        return kind == Node.class
                ? client.resources(kind).list().getItems()
                : client.resources(kind).inNamespace("default").list().getItems();
    }

    @Override
    public void close() {
        controllers.forEach(Controller::close);
        kubelets.close();
        scheduler.close();
        events.close();
        informers.close();
        client.close();
        server.shutDown();
    }

    private static String version(HasMetadata object) {
        return object.getMetadata().getResourceVersion();
    }

    private static String state(Pod pod) {
        String state = RequiredImages.isFailingToPull(pod)
                ? "ImagePullBackOff"
                : PodState.isReady(pod) ? "Ready" : PodState.phase(pod);
        return pod.getSpec().getNodeName() + " " + (PodState.isDeleting(pod) ? "Terminating" : state);
    }

    private boolean handle(Exchange exchange) throws IOException {
        boolean isEviction = exchange.path().endsWith("/eviction");
        if (!isEviction && exchange.query().first("dryRun").isEmpty()) {
            return false;
        }
        int code = isEviction ? evictionCode : dryRunCode;
        if (isEviction && code == 201) {
            client.pods()
                    .inNamespace("default")
                    .withName(exchange.path().split("/", -1)[6])
                    .delete();
        }
        String status = "{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"code\":%d}".formatted(code);
        exchange.respond(code, "application/json", status.getBytes(StandardCharsets.UTF_8));
        return true;
    }

    private Result run(ObjectKey key) {
        Pod pod = api.find(Pod.class, key).filter(PodState::isScheduled).orElse(null);
        if (pod != null && PodState.isDeleting(pod)) {
            if (pod.getMetadata().getFinalizers().isEmpty()) {
                api.deleteNow(pod);
            }
        } else if (pod != null && pod.getStatus().getContainerStatuses().isEmpty()) {
            String node = pod.getSpec().getNodeName();
            String status = offline.contains(node)
                    ? "{phase: Pending, containerStatuses: [{state: {waiting: {reason: ImagePullBackOff}}}]}"
                    : "{phase: Running, containerStatuses: [{name: main}], conditions: [{type: Ready, status: '%s'}]}"
                            .formatted(unready.contains(node) ? "False" : "True");
            pod.setStatus(client.getKubernetesSerialization().unmarshal("---\n" + status, PodStatus.class));
            api.updateStatus(pod);
        }
        return Result.done();
    }
}
