package io.kvorum.kubelet.node;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSpec;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.config.KubeletOptions;
import io.kvorum.kubelet.linux.HostInfo;
import io.kvorum.model.task.BackgroundTask;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Registers the Node, renews its lease (by default every 10 s), and updates its status on a change, after missed heartbeats, and
 * periodically. Its tasks run from {@link #start} to {@link #close}.
 */
public final class NodeStatusReporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeStatusReporter.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int LEASE_SECONDS = 40;
    private static final Duration LONGEST_BACKOFF = Duration.ofSeconds(2);
    /** The check interval while the node is not ready, so that recovery is reported quickly. */
    private static final Duration NOT_READY_CHECK_INTERVAL = Duration.ofMillis(200);

    private static final Duration RETRY = Duration.ofMillis(500);
    /** Registration normally takes less, so that pods are admitted against the node's present capacity. */
    private static final Duration LOOKUP_DELAY = Duration.ofSeconds(1);

    private static final String LEASES = "kube-node-lease";

    private final KubeletConfig config;
    private final ObjectApi api;
    private final NodeObjectBuilder view;
    private final NodeEvents events;
    private final Sources sources;
    private final InstantSource clock;
    private final CountDownLatch registration = new CountDownLatch(1);
    private final CountDownLatch known = new CountDownLatch(1);
    private final BackgroundTask registrationTask;
    private final BackgroundTask lookupTask;
    private final BackgroundTask leaseTask;
    private final BackgroundTask statusTask;
    private final HeartbeatGap silence;
    private final AnnotationRateLimiter annotationChanges = new AnnotationRateLimiter();

    /** Avoids building and comparing the whole status at each check. */
    private final RecentValue<Inputs> lastInputs = new RecentValue<>(System::nanoTime);

    private NodeStatus reported = new NodeStatus();
    private Instant reportedAt = Instant.EPOCH;
    private boolean isTroubled = true;
    private boolean isAnnotationPending;
    private volatile String nodeUid = "";

    private record Inputs(NodeHealth health, NodeStatus stored) {}

    /** The inputs of the node's status. {@code cachedNode} is empty until the nodes have been listed. */
    public record Sources(
            Supplier<NodeHealth> health, Supplier<String> runtimeVersion, Supplier<Optional<Node>> cachedNode) {}

    public NodeStatusReporter(
            KubeletConfig config,
            ObjectApi api,
            EventRecorder recorder,
            String hostName,
            Sources sources,
            InstantSource clock) {
        this.config = config;
        this.api = api;
        this.view = new NodeObjectBuilder(config, new HostInfo(), hostName);
        this.events = NodeEvents.to(recorder, config.identity().name());
        this.sources = sources;
        this.clock = clock;
        this.silence = new HeartbeatGap(clock.instant());
        Duration updateInterval = config.limits().get(KubeletOptions.NODE_STATUS_UPDATE_FREQUENCY);
        Duration renewal = config.limits().leaseRenewal();
        this.registrationTask = apiTask("node-registration", RETRY)
                .untilSuccess()
                .neededForPods()
                .build(withApiMessage(this::register));
        this.lookupTask =
                apiTask("node-lookup", RETRY).after(LOOKUP_DELAY).every(RETRY).build(this::lookUp);
        this.leaseTask = apiTask("node-lease", LONGEST_BACKOFF)
                .every(() -> LeaseSchedule.untilNext(clock.instant(), renewal))
                .build(withApiMessage(this::renewLease));
        this.statusTask = apiTask("node-status", LONGEST_BACKOFF)
                .after(NOT_READY_CHECK_INTERVAL)
                .every(() -> isTroubled ? NOT_READY_CHECK_INTERVAL : updateInterval)
                .build(withApiMessage(this::refresh));
    }

    private static BackgroundTask.Builder apiTask(String name, Duration longestBackoff) {
        return BackgroundTask.named(name)
                .expecting(KubernetesClientException.class, UncheckedIOException.class)
                .backoff(RETRY, longestBackoff);
    }

    /** Shortens the message of a failed request, which the task logs and reports. */
    private static BackgroundTask.Step withApiMessage(Runnable step) {
        return () -> {
            try {
                step.run();
            } catch (KubernetesClientException failure) {
                throw new KubernetesClientException(ApiErrorMessage.of(failure), failure);
            }
        };
    }

    public void start() {
        lookupTask.start();
        registrationTask.start();
    }

    /** Blocks until the Node is registered, or a server has returned it from an earlier registration. Needs no quorum. Thread-safe. */
    public void awaitKnown() throws InterruptedException {
        known.await();
    }

    private void lookUp() {
        try {
            if (known.getCount() == 0
                    || api.find(
                                    Node.class,
                                    ObjectKey.ofCluster(config.identity().name()))
                            .isPresent()) {
                known.countDown();
                lookupTask.cancel();
            }
        } catch (KubernetesClientException failure) { // The registration reports the same failure.
            LOG.atDebug().setCause(failure).log("failed to read the Node");
        }
    }

    /** Blocks until the Node exists with its first status. Thread-safe. */
    public void awaitRegistered() throws InterruptedException {
        registration.await();
    }

    private void register() {
        Node node = registered();
        reported = Optional.ofNullable(node.getStatus()).orElseGet(NodeStatus::new);
        events.started(reported, new HostInfo().bootId());
        // k3d waits for this line.
        LOG.atInfo().addKeyValue("node", config.identity().name()).log("Successfully registered node");
        report();
        leaseTask.start();
        statusTask.start();
        registration.countDown();
        known.countDown();
    }

    /** The UID of the most recently registered Node; empty before registration. Thread-safe. */
    public String nodeUid() {
        return nodeUid;
    }

    private Node registered() {
        ObjectKey key = ObjectKey.ofCluster(config.identity().name());
        api.createIfAbsent(view.fresh());
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        ObjectNode metadata = patch.putObject("metadata");
        ObjectNode labels = metadata.putObject("labels");
        view.labels().forEach(labels::put);
        ObjectNode annotations = metadata.putObject("annotations");
        SortedMap<String, String> present = view.annotations();
        present.forEach(annotations::put);
        Node node = api.mergePatch(Node.class, key, JSON.writeValueAsString(patch))
                .orElseThrow(() -> new KubernetesClientException("the Node object was deleted during registration"));
        nodeUid = node.getMetadata().getUid();
        identify(node);
        logIgnoredLabels(node);
        annotationChanges.registered(present);
        return node;
    }

    private void logIgnoredLabels(Node node) {
        config.identity().labels().forEach((key, value) -> {
            if (!value.equals(node.getMetadata().getLabels().get(key))) {
                LOG.atWarn()
                        .addKeyValue("flag", "--node-label=" + key + "=" + value)
                        .log("the label applies only when the node first registers; set it with kubectl label node");
            }
        });
    }

    /** Sets the Node's provider ID unless it has one. The provider ID is immutable, and another component may have set it. */
    private void identify(Node node) {
        boolean isKnown = Optional.ofNullable(node.getSpec())
                .map(NodeSpec::getProviderID)
                .filter(id -> !id.isEmpty())
                .isPresent();
        if (!isKnown && view.providerId().isPresent()) {
            ObjectNode patch = JsonNodeFactory.instance.objectNode();
            patch.putObject("spec").put("providerID", view.providerId().get());
            api.mergePatch(Node.class, ObjectKey.ofCluster(config.identity().name()), JSON.writeValueAsString(patch));
        }
    }

    /**
     * Updates the Node's status and then its annotations. The status comes first, because a webhook that rejects Node updates must not
     * keep this node from becoming Ready.
     */
    private void refresh() {
        report();
        annotate();
    }

    /** Reports changes. Must be called only on the status thread, after registration. */
    private void report() {
        Instant now = clock.instant();
        NodeHealth found = sources.health().get();
        isTroubled = found.trouble().isPresent();
        NodeStatus stored = sources.cachedNode().get().map(Node::getStatus).orElse(reported);
        var inputs = new Inputs(found, stored);
        if (silence.isOver()
                || isReportDue(now)
                || lastInputs.find().filter(inputs::equals).isEmpty()) {
            lastInputs.forget();
            if (report(found, stored, now)) {
                lastInputs.set(inputs);
            }
        }
    }

    private boolean isReportDue(Instant now) {
        return !reportedAt
                .plus(config.limits().get(KubeletOptions.NODE_STATUS_REPORT_FREQUENCY))
                .isAfter(now);
    }

    /** Returns false if the Node was missing, so that the status must be sent again. */
    private boolean report(NodeHealth found, NodeStatus stored, Instant now) {
        NodeStatus status = view.status(found, sources.runtimeVersion().get(), reported, now);
        Map<String, @Nullable String> extended = ExtendedResources.allocatableChanges(stored, status);
        if (!NodeObjectBuilder.differ(status, reported)
                && extended.isEmpty()
                && !isMarkedUnknown(stored)
                && !silence.isOver()
                && !isReportDue(now)) {
            return true;
        }
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        // A patch keeps omitted fields, so an empty volumesInUse must be set to null.
        ObjectNode changed = patch.putObject("status").putNull("volumesInUse");
        changed.setAll((ObjectNode)
                JSON.readTree(api.client().getKubernetesSerialization().asJson(status)));
        extended.forEach(changed.withObjectProperty("allocatable")::put);
        ObjectKey key = ObjectKey.ofCluster(config.identity().name());
        // A strategic patch would merge the addresses by their type. A cloud controller manager sets them itself.
        var addresses = changed.remove("addresses");
        if (!(config.identity().awaitsCloud() && hasAddresses(reported))
                && !(status.getAddresses().equals(reported.getAddresses())
                        && status.getAddresses().equals(stored.getAddresses()))) {
            api.mergePatchStatus(Node.class, key, "{\"status\":{\"addresses\":" + addresses + "}}");
        }
        if (found.dnsFailure().isEmpty()) {
            changed.withArrayProperty("conditions")
                    .addObject()
                    .put("type", NodeObjectBuilder.DNS_UNAVAILABLE)
                    .put("$patch", "delete");
        }
        if (api.strategicPatchStatus(Node.class, key, JSON.writeValueAsString(patch))
                .isPresent()) {
            events.changed(reported, status);
            reported = status;
            reportedAt = now;
            silence.reported();
            return true;
        }
        LOG.atWarn().addKeyValue("node", config.identity().name()).log("node object was deleted, registering again");
        registered();
        return false;
    }

    /** Returns true if the control plane considers this node lost, as after a restore. */
    private static boolean isMarkedUnknown(NodeStatus status) {
        return status.getConditions().stream()
                .anyMatch(each -> "Ready".equals(each.getType()) && "Unknown".equals(each.getStatus()));
    }

    private static boolean hasAddresses(NodeStatus status) {
        return status.getAddresses() != null && !status.getAddresses().isEmpty();
    }

    private void annotate() {
        Instant now = clock.instant();
        if (!isAnnotationPending && !annotationChanges.isLookDue(now)) {
            return;
        }
        SortedMap<String, String> annotations = view.annotations();
        isAnnotationPending = annotationChanges.areDue(annotations, now);
        if (isAnnotationPending) {
            ObjectNode patch = JsonNodeFactory.instance.objectNode();
            ObjectNode changed = patch.putObject("metadata").putObject("annotations");
            annotations.forEach(changed::put);
            ObjectKey key = ObjectKey.ofCluster(config.identity().name());
            api.mergePatch(Node.class, key, JSON.writeValueAsString(patch));
            annotationChanges.written(annotations, now);
            isAnnotationPending = false;
        }
    }

    private void renewLease() {
        ObjectKey key = new ObjectKey(LEASES, config.identity().name());
        ZonedDateTime now = ZonedDateTime.ofInstant(clock.instant().truncatedTo(ChronoUnit.MICROS), ZoneOffset.UTC);
        OwnerReference owner = owner();
        Optional<Lease> renewed =
                api.mergePatch(Lease.class, key, "{\"spec\":{\"renewTime\":\"%s\"}}".formatted(microTime(now)));
        renewed.filter(lease -> !lease.hasOwnerReferenceFor(nodeUid))
                .ifPresent(lease -> api.change(
                        lease,
                        live -> new LeaseBuilder(live)
                                .editMetadata()
                                .removeMatchingFromOwnerReferences(other -> "Node".equals(other.getKind()))
                                .addToOwnerReferences(owner)
                                .endMetadata()
                                .build()));
        if (renewed.isEmpty()) {
            api.createIfAbsent(new LeaseBuilder()
                    .withNewMetadata()
                    .withNamespace(LEASES)
                    .withName(config.identity().name())
                    .withOwnerReferences(owner)
                    .endMetadata()
                    .withNewSpec()
                    .withHolderIdentity(config.identity().name())
                    .withLeaseDurationSeconds(LEASE_SECONDS)
                    .withRenewTime(now)
                    .endSpec()
                    .build());
        }
        silence.heard(clock.instant(), config.limits().leaseRenewal());
    }

    /** Returns the owner reference that causes the lease to be deleted with its Node. */
    private OwnerReference owner() {
        return new OwnerReferenceBuilder()
                .withApiVersion("v1")
                .withKind("Node")
                .withName(config.identity().name())
                .withUid(nodeUid)
                .build();
    }

    private static String microTime(ZonedDateTime time) {
        return java.time.format.DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'")
                .format(time);
    }

    /** Triggers a status check and update before the next interval. Thread-safe. */
    public void reportSoon() {
        statusTask.wake();
    }

    /** Renews the Lease in the background. */
    public void renewSoon() {
        leaseTask.wake();
    }

    @Override
    public void close() {
        lookupTask.close();
        registrationTask.close();
        leaseTask.close();
        statusTask.close();
    }
}
