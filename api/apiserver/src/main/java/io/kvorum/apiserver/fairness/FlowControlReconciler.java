package io.kvorum.apiserver.fairness;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.kinds.flowcontrol.StandardFlowControl;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.registry.Registry;
import io.kvorum.registry.request.DeleteOptions;
import io.kvorum.registry.request.ListOptions;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.WriteOptions;
import io.kvorum.registry.request.WriteScope;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.node.ObjectNode;

/**
 * Creates the default FlowSchemas and PriorityLevelConfigurations, restores their specs unless an administrator manages them, and
 * reports in each FlowSchema's status whether its priority level exists. Runs on every API server; all servers
 * write the same values.
 */
final class FlowControlReconciler implements AutoCloseable {
    private static final Duration EVERY = Duration.ofMinutes(1);
    private static final Duration RETRY = Duration.ofSeconds(5);
    /** The minimum pause between reconciliations. It limits the write rate when servers of two releases have different default specs. */
    private static final Duration LEAST_PAUSE = Duration.ofSeconds(1);

    private final Registry registry;
    private final InstantSource clock;
    private final BackgroundTask task = BackgroundTask.named("flow-control-objects")
            .every(EVERY)
            .backoff(LEAST_PAUSE, RETRY)
            .expecting(ApiException.class)
            .build(this::reconcile);
    private long earliestRunNanos = System.nanoTime();

    FlowControlReconciler(Registry registry, InstantSource clock) {
        this.registry = registry;
        this.clock = clock;
    }

    void start() {
        task.start();
    }

    /** Signals that an object has changed. */
    void wake() {
        task.wake();
    }

    @Override
    public void close() {
        task.cancel();
    }

    private void reconcile() throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(earliestRunNanos - System.nanoTime());
        ensure(KnownResources.PRIORITY_LEVELS, StandardFlowControl.priorityLevels());
        ensure(KnownResources.FLOW_SCHEMAS, StandardFlowControl.flowSchemas());
        tellOfLevels();
        earliestRunNanos = System.nanoTime() + LEAST_PAUSE.toNanos();
    }

    private void ensure(GroupVersionResource resource, List<ObjectNode> standard) {
        ResourceType type = registry.type(resource);
        Map<String, ObjectNode> stored = stored(type);
        for (ObjectNode wanted : standard) {
            ObjectNode current = stored.remove(Fields.name(wanted));
            if (current == null) {
                create(type, wanted);
            } else if (!kept(current, wanted).equals(current)) {
                registry.update(path(type, wanted), WriteScope.OBJECT, now -> kept(now, wanted), WriteOptions.PLAIN);
            }
        }
        // Stored defaults that this release does not have.
        stored.values().stream()
                .filter(each -> autoUpdate(each).equals("true"))
                .forEach(each -> registry.delete(path(type, each), DeleteOptions.PLAIN, WriteOptions.PLAIN));
    }

    /** Returns the stored objects of a type from the local replica, so that an idle loop puts no load on other servers. */
    private Map<String, ObjectNode> stored(ResourceType type) {
        Map<String, ObjectNode> stored = new LinkedHashMap<>();
        registry.list(type, ListOptions.ALL.at("0", "")).items().forEach(item -> {
            ObjectNode object = registry.tree(type, item);
            stored.put(Fields.name(object), object);
        });
        return stored;
    }

    private void create(ResourceType type, ObjectNode wanted) {
        try {
            registry.create(type, "", wanted, WriteOptions.PLAIN);
        } catch (ApiException e) {
            if (!e.status().reason().equals("AlreadyExists")) {
                throw e;
            }
        }
    }

    private static ObjectPath path(ResourceType type, ObjectNode object) {
        return new ObjectPath(type, "", Fields.name(object));
    }

    /** Returns the current object with the desired spec, unless administrators manage the spec. */
    private static ObjectNode kept(ObjectNode current, ObjectNode wanted) {
        ObjectNode next = current.deepCopy();
        boolean isOurs = isOurs(current);
        if (isOurs && !Tree.has(wanted, "spec", "exempt")) {
            next.set("spec", Tree.at(wanted, "spec").deepCopy());
        }
        Tree.ensureObject(Tree.ensureObject(next, "metadata"), "annotations")
                .put(StandardFlowControl.AUTO_UPDATE, Boolean.toString(isOurs));
        return next;
    }

    /**
     * Returns true if the API servers manage the object's spec. An object without the auto-update annotation is managed until its spec
     * is changed.
     */
    private static boolean isOurs(ObjectNode object) {
        return StandardFlowControl.isMandatory(Fields.name(object))
                || switch (autoUpdate(object)) {
                    case "true" -> true;
                    case "false" -> false;
                    default -> Tree.number(object, "metadata", "generation") == 1;
                };
    }

    private static String autoUpdate(ObjectNode object) {
        return Tree.text(object, "metadata", "annotations", StandardFlowControl.AUTO_UPDATE);
    }

    private void tellOfLevels() {
        Set<String> levels =
                stored(registry.type(KnownResources.PRIORITY_LEVELS)).keySet();
        ResourceType type = registry.type(KnownResources.FLOW_SCHEMAS);
        for (ObjectNode schema : stored(type).values()) {
            if (!told(schema, levels).equals(schema)) {
                registry.update(path(type, schema), WriteScope.STATUS, now -> told(now, levels), WriteOptions.PLAIN);
            }
        }
    }

    /** Returns the FlowSchema with its Dangling condition set for these levels. */
    private ObjectNode told(ObjectNode schema, Set<String> levels) {
        String level = Tree.text(schema, "spec", "priorityLevelConfiguration", "name");
        boolean isMissing = !levels.contains(level);
        ObjectNode condition = Tree.object()
                .put("type", "Dangling")
                .put("status", isMissing ? "True" : "False")
                .put("reason", isMissing ? "NotFound" : "Found")
                .put(
                        "message",
                        "This FlowSchema references the PriorityLevelConfiguration object named \"%s\" %s"
                                .formatted(level, isMissing ? "but there is no such object" : "and it exists"));
        List<ObjectNode> conditions = Tree.objects(schema, "status", "conditions");
        if (conditions.stream().anyMatch(known -> says(known, condition))) {
            return schema;
        }
        condition.put(
                "lastTransitionTime",
                clock.instant().truncatedTo(ChronoUnit.SECONDS).toString());
        ObjectNode next = schema.deepCopy();
        Tree.ensureObject(next, "status")
                .putArray("conditions")
                .addAll(conditions.stream()
                        .filter(each -> !Tree.text(each, "type").equals("Dangling"))
                        .toList())
                .add(condition);
        return next;
    }

    private static boolean says(ObjectNode known, ObjectNode condition) {
        return condition.properties().stream()
                .allMatch(field -> field.getValue().equals(known.get(field.getKey())));
    }
}
