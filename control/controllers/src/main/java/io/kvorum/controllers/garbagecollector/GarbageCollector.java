package io.kvorum.controllers.garbagecollector;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ApiResource;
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
import io.kvorum.model.task.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
    private static final Duration SETTLE = Duration.ofMillis(300);
    private static final int WORKERS = 16;

    private final ControllerContext context;
    private final OwnerGraph graph = new OwnerGraph();
    /** The owners that a read did not find, which saves one request per dependent. */
    private final AbsentOwners absentOwners = new AbsentOwners();
    /** The owners whose deletion a watch has reported. That is the only proof once their kind or version is no longer served. */
    private final AbsentOwners deletedOwners = new AbsentOwners();
    /** The UIDs of the owners in an orphaning deletion whose dependents are all in the graph. */
    private final Set<String> readyToOrphan = ConcurrentHashMap.newKeySet();

    private final WorkQueue<String> queue = new WorkQueue<>(Backoff.CONTROLLER);
    private final QueueWorkers<String> workers =
            new QueueWorkers<>("garbage-collector", WORKERS, queue, this::reconcile);
    private final ResourceWatches watches;

    public GarbageCollector(ControllerContext context) {
        this.context = context;
        this.watches = new ResourceWatches(context.api().client(), new Follower());
    }

    @Override
    public void forEachQueue(BiConsumer<String, WorkQueue<?>> receiver) {
        receiver.accept("garbage_collector_attempt_to_delete", queue);
    }

    @Override
    public void start() {
        watches.afterDiscovery("workers", workers::start);
        watches.start();
    }

    @Override
    public void cancel() {
        watches.cancel();
        workers.cancel();
    }

    @Override
    public void close() {
        cancel();
        watches.close();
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
        public void deleted(ApiResource resource, ObjectMetadata object) {
            if (graph.dependentCount(object.uid()) > 0) {
                deletedOwners.add(
                        new AbsentOwners.Owner(resource.group(), resource.kind(), object.key(), object.uid()));
            }
        }

        /** A list may follow a restore of the datastore, which brings deleted owners back. */
        @Override
        public void listStarted() {
            absentOwners.clear();
            deletedOwners.clear();
        }

        @Override
        public void notServed() {
            watches.rediscover();
        }

        @Override
        public void gone(String uid) {
            readyToOrphan.remove(uid);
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
        graph.find(uid).ifPresentOrElse(this::collect, () -> readyToOrphan.remove(uid));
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
        var owner = new AbsentOwners.Owner(
                apiVersion.substring(0, Math.max(0, apiVersion.indexOf('/'))),
                reference.path("kind").asString(),
                new ObjectKey(
                        dependent.object().key().namespace(),
                        reference.path("name").asString()),
                uid);
        try {
            return standingOnServer(owner, apiVersion);
        } catch (KindNotServed e) {
            if (deletedOwners.contains(owner) || deletedOwners.contains(owner.atClusterScope())) {
                return Standing.ABSENT;
            }
            throw e;
        }
    }

    /** @param named the owner, with the namespace of its dependent */
    private Standing standingOnServer(AbsentOwners.Owner named, String apiVersion) {
        ApiResource resource = watches.find(named.group(), named.kind())
                .filter(found -> isServedAs(found, apiVersion))
                .orElseThrow(() -> notServed(named.kind(), apiVersion));
        if (resource.namespaced() && named.key().namespace().isEmpty()) {
            // A cluster-scoped object cannot have a namespaced owner, and an invalid reference must not cause a
            // deletion.
            return Standing.SOLID;
        }
        AbsentOwners.Owner owner = resource.namespaced() ? named : named.atClusterScope();
        if (absentOwners.contains(owner)) {
            return Standing.ABSENT;
        }
        Optional<JsonNode> live = read(resource, owner.key(), owner.uid());
        if (live.isEmpty()) {
            absentOwners.add(owner);
            return Standing.ABSENT;
        }
        return isWaiting(live.get()) ? Standing.WAITING : Standing.SOLID;
    }

    private KindNotServed notServed(String kind, String apiVersion) {
        watches.rediscover(); // the kind or version may have just been added or retired
        return new KindNotServed("the kind %s is not served in version %s".formatted(kind, apiVersion));
    }

    /** Returns true if the resource is served in this API version. Discovery found only the preferred version of the kind. */
    private boolean isServedAs(ApiResource resource, String apiVersion) {
        return resource.apiVersion().equals(apiVersion)
                || context.api().findAt((resource.group().isEmpty() ? "/api/" : "/apis/") + apiVersion).stream()
                        .flatMap(list -> list.path("resources").valueStream())
                        .anyMatch(each -> each.path("kind").asString("").equals(resource.kind()));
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

    /** A dependent that is missing from the graph would be deleted after its owner, so kinds that were just added are listed first. */
    private void orphanDependents(OwnerGraph.Node node) {
        String uid = node.object().uid();
        if (!readyToOrphan.contains(uid)) {
            watches.afterDiscovery(uid, () -> {
                readyToOrphan.add(uid);
                queue.add(uid);
            });
            return;
        }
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
        if (!context.api().mergePatchAt(current(node).path(node.object().key()), patch.toString())
                && read(node).isPresent()) {
            throw notServed(node.resource().kind(), node.resource().apiVersion());
        }
    }

    /** Reads an object in the version that is watched now. Without a watch, its kind is gone, so no retry could read it. */
    private Optional<JsonNode> read(OwnerGraph.Node node) {
        return watches.current(node.resource())
                .flatMap(resource ->
                        read(resource, node.object().key(), node.object().uid()));
    }

    private ApiResource current(OwnerGraph.Node node) {
        return watches.current(node.resource()).orElse(node.resource());
    }

    /** Returns empty only if the object is known to be gone. If its version is not served, the caller fails and is retried. */
    private Optional<JsonNode> read(ApiResource resource, ObjectKey key, String uid) {
        try {
            return context.api()
                    .findCurrent(resource, key)
                    .filter(live -> live.path("metadata").path("uid").asString().equals(uid));
        } catch (KubernetesClientException e) {
            if (e.getCode() != 404) {
                throw e;
            }
            throw notServed(resource.kind(), resource.apiVersion());
        }
    }
}
