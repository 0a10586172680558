package io.kvorum.controllers.images;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSystemInfo;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.NodeProxyRequest;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.image.ImagePlan;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.NodeState;
import io.kvorum.client.reconcile.ControlLoop;
import io.kvorum.client.reconcile.Result;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.Backoff;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends each kubelet its {@link ImagePlan} when that changes. One instance per leadership term. */
public final class ImagePlans implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ImagePlans.class);

    /** The pause after each computation grows with its work, which keeps it near 1 % of a core. */
    private static final Duration PAUSE = Duration.ofMillis(50);

    private static final Duration PAUSE_PER_USE = Duration.ofMillis(1);
    private static final Backoff RETRY = new Backoff(Duration.ofMillis(250), Duration.ofMinutes(2));

    /** A kubelet may have lost its plan. It stores no pull secret, and those may have changed. */
    private static final Duration REPEAT = Duration.ofMinutes(30);

    private static final Duration REPEAT_WITH_PULLS = Duration.ofMinutes(2);

    /** @param instance changes when the node is replaced, rebooted or upgraded */
    private record Assignment(String instance, ImagePlan plan) {}

    /** The last attempt to send a node's plan, which has succeeded if there are no failures. */
    private record Delivery(Assignment assignment, int failures, long nextNanos) {}

    private final KubernetesClient client;
    private final boolean requiresRegistry;
    private final Informer<Node> nodes;
    private final WorkloadImages workloads;
    /** Both have the Ready nodes, by name. */
    private final Map<String, Assignment> assignments = new ConcurrentHashMap<>();

    private final Map<String, Delivery> deliveries = new ConcurrentHashMap<>();
    private final ControlLoop sender = new ControlLoop("image-plans", 8, this::send);
    private final BackgroundTask planner = BackgroundTask.named("image-planner").build(this::plan);

    /** @param requiresRegistry true if the admission plugin AlwaysPullImages is enabled */
    public ImagePlans(KubernetesClient client, Informers informers, boolean requiresRegistry) {
        this.client = client;
        this.requiresRegistry = requiresRegistry;
        this.nodes = informers.of(Node.class).onChange((_, _) -> planner.wake()).onListed(planner::wake);
        this.workloads = new WorkloadImages(informers, planner::wake);
    }

    public void start() {
        sender.start();
        planner.start();
    }

    private void plan() throws InterruptedException {
        if (!nodes.isListed() || !workloads.areListed()) {
            return;
        }
        List<Node> all = nodes.all();
        Collection<WorkloadImage> images = workloads.read();
        Map<String, ImagePlan> plans = new ImagePlanner(all, requiresRegistry).plan(images);
        for (Node node : all) {
            String name = node.getMetadata().getName();
            if (!NodeState.isReady(node)) {
                plans.remove(name);
                continue;
            }
            var assignment = new Assignment(instanceOf(node), Objects.requireNonNull(plans.get(name)));
            if (!assignment.equals(assignments.put(name, assignment))) {
                sender.enqueue(ObjectKey.ofCluster(name));
            }
        }
        assignments.keySet().retainAll(plans.keySet());
        deliveries.keySet().retainAll(plans.keySet());
        long uses = all.size()
                + images.stream().mapToLong(image -> 1 + image.nodes.size()).sum();
        Thread.sleep(PAUSE.plus(PAUSE_PER_USE.multipliedBy(uses)));
    }

    private static String instanceOf(Node node) {
        NodeSystemInfo info = Objects.requireNonNullElseGet(node.getStatus().getNodeInfo(), NodeSystemInfo::new);
        return node.getMetadata().getUid() + info.getBootID() + info.getKubeletVersion();
    }

    private Result send(ObjectKey node) {
        Assignment assignment = assignments.get(node.name());
        if (assignment == null) {
            return Result.done();
        }
        Optional<Delivery> last = Optional.ofNullable(deliveries.get(node.name()))
                .filter(delivery -> delivery.assignment().instance().equals(assignment.instance()));
        long waitNanos = last.filter(delivery ->
                        delivery.failures() > 0 || delivery.assignment().equals(assignment))
                .map(delivery -> delivery.nextNanos() - System.nanoTime())
                .orElse(0L);
        if (waitNanos > 0) {
            return Result.again(Duration.ofNanos(waitNanos));
        }
        int failures = 0;
        Duration pause = assignment.plan().wanted().stream().anyMatch(wanted -> wanted.pull() != null)
                ? REPEAT_WITH_PULLS
                : REPEAT;
        try {
            String path = "/api/v1/nodes/%s/proxy/%s".formatted(node.name(), ImagePlan.ENDPOINT);
            NodeProxyRequest.put(client, path, withPullSecrets(assignment.plan()));
        } catch (KubernetesClientException failure) {
            // The node's report then lacks the images, and the status names the workloads at risk.
            LOG.atDebug().addKeyValue("node", node.name()).setCause(failure).log("failed to send an image plan");
            failures = last.map(Delivery::failures).orElse(0) + 1;
            pause = RETRY.after(failures);
        }
        deliveries.put(node.name(), new Delivery(assignment, failures, System.nanoTime() + pause.toNanos()));
        return Result.again(pause);
    }

    private ImagePlan withPullSecrets(ImagePlan plan) {
        List<ImagePlan.Wanted> wanted = plan.wanted().stream()
                .map(each -> each.pull() == null
                        ? each
                        : each.with(new ImagePlan.Pull(each.pull().secrets().stream()
                                .flatMap(name -> configurations(each.key().namespace(), name))
                                .toList())))
                .toList();
        return new ImagePlan(plan.requiresRegistry(), wanted, plan.offers());
    }

    private Stream<String> configurations(String namespace, String name) {
        // The name is a tenant's text, and becomes part of a path.
        return !name.matches("[a-z0-9][-a-z0-9.]*")
                ? Stream.empty()
                : new ObjectApi(client)
                        .find(Secret.class, new ObjectKey(namespace, name)).stream()
                                .flatMap(secret -> ImagePlan.Pull.configurationIn(secret).stream());
    }

    @Override
    public void close() {
        planner.close();
        sender.close();
    }
}
