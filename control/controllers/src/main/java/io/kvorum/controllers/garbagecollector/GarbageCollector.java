package io.kvorum.controllers.garbagecollector;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ApiResource;
import io.kvorum.client.Discovery;
import io.kvorum.client.Json;
import io.kvorum.client.MetadataWatch;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.ObjectMetadata;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.reconcile.QueueWorkers;
import io.kvorum.client.reconcile.Result;
import io.kvorum.client.reconcile.WorkQueue;
import io.kvorum.controllers.Controller;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.ReconcileThrottle;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Deletes objects all of whose owners are gone, and carries out foreground and orphaning deletions. Reads the metadata of
 * every deletable resource; deletes dependents and writes owner references and its two finalizers.
 */
public final class GarbageCollector implements Controller {
    static final String FOREGROUND = "foregroundDeletion";
    static final String ORPHAN = "orphan";

    private static final Logger LOG = LoggerFactory.getLogger(GarbageCollector.class);
    private static final Duration REDISCOVER = Duration.ofSeconds(30);
    /** Limits discovery, which thousands of objects whose owner's kind was removed would otherwise trigger repeatedly. */
    private static final Duration BETWEEN_DISCOVERIES = Duration.ofSeconds(1);

    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final Duration FIRST_LISTS = Duration.ofSeconds(30);
    private static final Duration SETTLE = Duration.ofMillis(300);
    private static final int WORKERS = 16;

    private final ControllerContext context;
    private final Discovery discovery;
    private final OwnerGraph graph = new OwnerGraph();
    private final AbsentOwners absentOwners = new AbsentOwners();
    private final WorkQueue<String> queue = new WorkQueue<>(Backoff.CONTROLLER);
    private final Map<String, MetadataWatch> watches = new ConcurrentHashMap<>();
    private final QueueWorkers<String> workers =
            new QueueWorkers<>("garbage-collector", WORKERS, queue, this::reconcile);
    private final BackgroundTask discoveryTask = BackgroundTask.named("garbage-collector-discovery")
            .every(REDISCOVER)
            .backoff(RETRY, RETRY)
            .expecting(KubernetesClientException.class)
            .build(this::followResources);

    private volatile Map<String, ApiResource> resourcesByKind = Map.of();
    private boolean areWorkersStarted;
    private long earliestDiscoveryNanos = System.nanoTime();

    public GarbageCollector(ControllerContext context) {
        this.context = context;
        this.discovery = new Discovery(context.api().client());
    }

    @Override
    public void forEachQueue(BiConsumer<String, WorkQueue<?>> receiver) {
        receiver.accept("garbage_collector_attempt_to_delete", queue);
    }

    @Override
    public void start() {
        discoveryTask.start();
    }

    @Override
    public void cancel() {
        discoveryTask.cancel();
        workers.cancel();
    }

    @Override
    public void close() {
        cancel();
        closeWatches();
    }

    private void closeWatches() {
        watches.values().forEach(MetadataWatch::close);
    }

    /** Watches all resources that are served now, and starts the workers once the graph is complete. */
    private void followResources() throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(earliestDiscoveryNanos - System.nanoTime());
        try {
            discover();
        } finally {
            if (discoveryTask.isClosed()) {
                closeWatches(); // the discovery may have started some after close()
            }
        }
        earliestDiscoveryNanos = System.nanoTime() + BETWEEN_DISCOVERIES.toNanos();
        if (!areWorkersStarted) {
            awaitLists();
            areWorkersStarted = true;
            workers.start();
        }
    }

    private void discover() {
        Discovery.Found found = discovery.preferred();
        Map<String, ApiResource> byKind = new LinkedHashMap<>();
        Set<String> present = ConcurrentHashMap.newKeySet();
        for (ApiResource resource : found.resources()) {
            byKind.put(resource.group() + "/" + resource.kind(), resource);
            if (isFollowed(resource)) {
                present.add(resource.groupResource());
                watches.computeIfAbsent(
                        resource.groupResource(),
                        name -> new MetadataWatch(context.api().client(), resource, new Follower()).start());
            }
        }
        resourcesByKind = byKind;
        if (found.failed().isEmpty()) {
            watches.forEach((name, watch) -> {
                if (!present.contains(name) && watches.remove(name, watch)) {
                    watch.close();
                }
            });
        }
    }

    /** Returns true if the resource is watched. Events are excluded because they are numerous and have no owners or dependents. */
    private static boolean isFollowed(ApiResource resource) {
        return resource.can("delete")
                && resource.can("list")
                && resource.can("watch")
                && !resource.kind().equals("Event");
    }

    private void awaitLists() throws InterruptedException {
        long deadline = System.nanoTime() + FIRST_LISTS.toNanos();
        for (MetadataWatch watch : List.copyOf(watches.values())) {
            watch.awaitListed(Duration.ofNanos(Math.max(0, deadline - System.nanoTime())));
        }
    }

    /** Updates the graph and enqueues the objects that a change may affect. */
    private final class Follower implements MetadataWatch.Listener {
        @Override
        public void present(ApiResource resource, ObjectMetadata object) {
            Optional<OwnerGraph.Node> before = graph.put(resource, object);
            boolean ownersChanged =
                    before.isEmpty() || !before.get().object().owners().equals(object.owners());
            if (!object.owners().isEmpty() && ownersChanged) {
                if (!object.owners().stream()
                        .allMatch(owner -> graph.isSolid(owner.uid())
                                && !graph.isOutside(owner.uid(), object.key().namespace()))) {
                    queue.addAfter(object.uid(), SETTLE); // the owner's own event may not have arrived yet
                }
            }
            if (before.isPresent() && ownersChanged) {
                before.get().object().owners().forEach(owner -> queueIfWaiting(owner.uid()));
            }
            boolean isWaiting = object.deleting()
                    && (object.finalizers().contains(FOREGROUND)
                            || object.finalizers().contains(ORPHAN));
            if (isWaiting) {
                queue.add(object.uid());
            }
        }

        @Override
        public void gone(String uid) {
            Optional<OwnerGraph.Node> before = graph.remove(uid);
            graph.dependentsOf(uid)
                    .forEach(dependent -> queue.add(dependent.object().uid()));
            before.ifPresent(node -> node.object().owners().forEach(owner -> queueIfWaiting(owner.uid())));
        }
    }

    private void queueIfWaiting(String ownerUid) {
        graph.find(ownerUid)
                .filter(OwnerGraph.Node::isWaitingForDependents)
                .ifPresent(owner -> queue.addAfter(ownerUid, ReconcileThrottle.pause(graph.dependentCount(ownerUid))));
    }

    private Result reconcile(String uid) {
        graph.find(uid).ifPresent(this::collect);
        return Result.done();
    }

    private void collect(OwnerGraph.Node node) {
        if (node.isOrphaning()) {
            orphanDependents(node);
            return;
        }
        if (node.isWaitingForDependents()) {
            finishForeground(node);
            return;
        }
        if (node.object().owners().isEmpty() || node.object().deleting()) {
            return;
        }
        Optional<JsonNode> live = read(node);
        if (live.isEmpty()) {
            return;
        }
        judge(node, live.get());
    }

    /** Deletes the object if it has no remaining owner; otherwise removes its references to deleted owners. */
    private void judge(OwnerGraph.Node node, JsonNode live) {
        JsonNode references = live.path("metadata").path("ownerReferences");
        List<String> useless = new ArrayList<>();
        boolean anySolid = false;
        boolean anyWaiting = false;
        for (JsonNode reference : references) {
            String uid = reference.path("uid").asString();
            Standing standing = standing(node, reference);
            switch (standing) {
                case SOLID -> anySolid = true;
                case WAITING -> {
                    anyWaiting = true;
                    useless.add(uid);
                }
                case ABSENT -> useless.add(uid);
            }
        }
        if (references.isEmpty()) {
            return;
        }
        if (anySolid) {
            if (!useless.isEmpty()) {
                dropOwners(node, live, useless);
            }
            return;
        }
        List<OwnerGraph.Node> dependents = graph.dependentsOf(node.object().uid());
        boolean mayBeCycle = anyWaiting && dependents.stream().anyMatch(OwnerGraph.Node::isWaitingForDependents);
        if (mayBeCycle
                && references
                        .valueStream()
                        .anyMatch(owner -> owner.path("blockOwnerDeletion").asBoolean(false))) {
            unblockOwners(node, live);
        } else {
            delete(node, live, anyWaiting && !dependents.isEmpty());
        }
    }

    /**
     * Stops the object from blocking the deletion of its owners, because in a cycle of owners each object would wait forever for the
     * next one's deletion.
     */
    private void unblockOwners(OwnerGraph.Node node, JsonNode live) {
        ArrayNode references = Json.array();
        live.path("metadata")
                .path("ownerReferences")
                .forEach(reference ->
                        references.add(((ObjectNode) reference.deepCopy()).put("blockOwnerDeletion", false)));
        patch(node, live, "ownerReferences", references);
        queue.add(node.object().uid());
    }

    /** The owner's kind is not served, so its existence cannot be checked. */
    private static final class KindNotServed extends RuntimeException {
        KindNotServed(String message) {
            super(message, null, false, false);
        }
    }

    private enum Standing {
        SOLID,
        WAITING,
        ABSENT
    }

    private Standing standing(OwnerGraph.Node dependent, JsonNode reference) {
        String uid = reference.path("uid").asString();
        if (graph.isOutside(uid, dependent.object().key().namespace())) {
            reportInvalidNamespace(dependent, reference);
            return dependent.resource().namespaced() ? Standing.ABSENT : Standing.SOLID;
        }
        if (graph.isSolid(uid)) {
            return Standing.SOLID;
        }
        if (graph.find(uid).filter(OwnerGraph.Node::isWaitingForDependents).isPresent()) {
            return Standing.WAITING;
        }
        String apiVersion = reference.path("apiVersion").asString();
        int slash = apiVersion.indexOf('/');
        String group = slash < 0 ? "" : apiVersion.substring(0, slash);
        ApiResource resource =
                resourcesByKind.get(group + "/" + reference.path("kind").asString());
        if (resource == null || !isServedAs(resource, apiVersion)) {
            discoveryTask.wake(); // the kind may have just been defined
            throw new KindNotServed("%s %s names an owner of kind %s %s, which is not served"
                    .formatted(
                            dependent.resource().groupResource(),
                            dependent.object().key(),
                            apiVersion,
                            reference.path("kind").asString()));
        }
        String namespace = resource.namespaced() ? dependent.object().key().namespace() : "";
        if (resource.namespaced() && namespace.isEmpty()) {
            return Standing
                    .SOLID; // a cluster-scoped object cannot have a namespaced owner; an invalid reference must not
            // cause a deletion
        }
        var key = new ObjectKey(namespace, reference.path("name").asString());
        return standingAt(resource, key, uid);
    }

    /** Returns true if the resource is served in this API version. Discovery found only the preferred version of the kind. */
    private boolean isServedAs(ApiResource resource, String apiVersion) {
        return resource.apiVersion().equals(apiVersion)
                || context.api().findAt((resource.group().isEmpty() ? "/api/" : "/apis/") + apiVersion).stream()
                        .flatMap(list -> list.path("resources").valueStream())
                        .anyMatch(each -> each.path("kind").asString("").equals(resource.kind()));
    }

    private Standing standingAt(ApiResource resource, ObjectKey key, String uid) {
        String path = resource.path(key);
        if (absentOwners.contains(path, uid)) {
            return Standing.ABSENT;
        }
        Optional<JsonNode> owner = read(resource, key, uid);
        if (owner.isEmpty()) {
            absentOwners.add(path, uid);
            return Standing.ABSENT;
        }
        return isWaiting(owner.get()) ? Standing.WAITING : Standing.SOLID;
    }

    private void reportInvalidNamespace(OwnerGraph.Node dependent, JsonNode reference) {
        String namespace = dependent.object().key().namespace();
        ObjectReference about = new ObjectReferenceBuilder()
                .withApiVersion(dependent.resource().apiVersion())
                .withKind(dependent.resource().kind())
                .withNamespace(namespace.isEmpty() ? null : namespace)
                .withName(dependent.object().key().name())
                .withUid(dependent.object().uid())
                .build();
        String message = "ownerRef [%s/%s, namespace: %s, name: %s, uid: %s] does not exist in namespace \"%s\""
                .formatted(
                        reference.path("apiVersion").asString(),
                        reference.path("kind").asString(),
                        namespace,
                        reference.path("name").asString(),
                        reference.path("uid").asString(),
                        namespace);
        context.events().record(about, EventRecorder.WARNING, "OwnerRefInvalidNamespace", message);
    }

    private static boolean isWaiting(JsonNode owner) {
        JsonNode metadata = owner.path("metadata");
        return metadata.has("deletionTimestamp")
                && metadata.path("finalizers")
                        .valueStream()
                        .anyMatch(name -> name.asString().equals(FOREGROUND));
    }

    private void delete(OwnerGraph.Node node, JsonNode live, boolean foreground) {
        List<String> finalizers = live.path("metadata")
                .path("finalizers")
                .valueStream()
                .map(JsonNode::asString)
                .toList();
        String policy = finalizers.contains(ORPHAN)
                ? "Orphan"
                : foreground || finalizers.contains(FOREGROUND) ? "Foreground" : "Background";
        Map<String, Object> options = new LinkedHashMap<>();
        options.put("kind", "DeleteOptions");
        options.put("apiVersion", "v1");
        options.put("propagationPolicy", policy);
        options.put(
                "preconditions",
                Map.of(
                        "uid",
                        node.object().uid(),
                        "resourceVersion",
                        live.path("metadata").path("resourceVersion").asString()));
        LOG.atDebug()
                .addKeyValue("resource", node.resource().groupResource())
                .addKeyValue("object", node.object().key())
                .addKeyValue("policy", policy)
                .log("deleting an object without owners");
        if (!context.api().deleteAt(current(node).path(node.object().key()), options)) {
            queue.addAfter(node.object().uid(), SETTLE); // deleted or changed concurrently: a watch event follows
        }
    }

    private void finishForeground(OwnerGraph.Node node) {
        boolean blocked = false;
        for (OwnerGraph.Node dependent : graph.dependentsOf(node.object().uid())) {
            boolean blocks = dependent.object().owners().stream()
                    .anyMatch(owner -> owner.uid().equals(node.object().uid()) && owner.blocksDeletion());
            blocked |= blocks;
            if (!dependent.object().deleting()) {
                queue.add(dependent.object().uid());
            }
        }
        if (!blocked) {
            dropFinalizer(node, FOREGROUND);
        }
    }

    private void orphanDependents(OwnerGraph.Node node) {
        for (OwnerGraph.Node dependent : graph.dependentsOf(node.object().uid())) {
            read(dependent)
                    .ifPresent(live ->
                            dropOwners(dependent, live, List.of(node.object().uid())));
        }
        dropFinalizer(node, ORPHAN);
    }

    private void dropOwners(OwnerGraph.Node node, JsonNode live, List<String> uids) {
        ArrayNode rest = Json.array();
        live.path("metadata").path("ownerReferences").forEach(reference -> {
            if (!uids.contains(reference.path("uid").asString())) {
                rest.add(reference);
            }
        });
        patch(node, live, "ownerReferences", rest);
    }

    private void dropFinalizer(OwnerGraph.Node node, String finalizer) {
        Optional<JsonNode> live = read(node);
        if (live.isEmpty()) {
            return;
        }
        ArrayNode rest = Json.array();
        live.get().path("metadata").path("finalizers").forEach(name -> {
            if (!name.asString().equals(finalizer)) {
                rest.add(name);
            }
        });
        patch(node, live.get(), "finalizers", rest);
    }

    private void patch(OwnerGraph.Node node, JsonNode live, String field, ArrayNode value) {
        var patch = Json.object();
        var metadata = patch.putObject("metadata");
        metadata.put("uid", node.object().uid());
        metadata.put(
                "resourceVersion", live.path("metadata").path("resourceVersion").asString());
        metadata.set(field, value);
        context.api().mergePatchAt(current(node).path(node.object().key()), patch.toString());
    }

    /** Reads an object in the version of the last discovery, because its watch may use a version that is no longer served. */
    private Optional<JsonNode> read(OwnerGraph.Node node) {
        if (!watches.containsKey(node.resource().groupResource())) {
            return Optional.empty(); // a complete discovery lacks the kind, so no retry could read the object
        }
        return read(current(node), node.object().key(), node.object().uid());
    }

    private ApiResource current(OwnerGraph.Node node) {
        return resourcesByKind.getOrDefault(
                node.resource().group() + "/" + node.resource().kind(), node.resource());
    }

    /** Returns empty only if the object is known to be gone. If its version is not served, the caller fails and is retried. */
    private Optional<JsonNode> read(ApiResource resource, ObjectKey key, String uid) {
        try {
            return context.api()
                    .findServed(resource, key)
                    .filter(live -> live.path("metadata").path("uid").asString().equals(uid));
        } catch (KubernetesClientException e) {
            if (e.getCode() != 404) {
                throw e;
            }
            discoveryTask.wake();
            throw new KindNotServed(
                    "%s is not served in version %s".formatted(resource.groupResource(), resource.apiVersion()));
        }
    }
}
