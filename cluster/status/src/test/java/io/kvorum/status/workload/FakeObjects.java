package io.kvorum.status.workload;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** API objects in memory. A key is {@code NAMESPACE/NAME}, and an object's UID is its name. Not thread-safe. */
public final class FakeObjects implements ObjectSource {
    private final Map<String, Map<String, JsonNode>> resources = new TreeMap<>();

    @Override
    public <T> Callable<List<T>> summaries(
            String group, String resource, String namespace, Function<JsonNode, T> summarizer) {
        return () -> resources.getOrDefault(resource, Map.of()).values().stream()
                .map(summarizer)
                .toList();
    }

    public void node(String name, String ready, Instant heartbeat) {
        condition(put("nodes", "/" + name, ""), "Ready", ready, heartbeat);
        put("leases", "/" + name, "").putObject("spec").put("renewTime", heartbeat.toString());
    }

    public ObjectNode workload(String resource, String key, String controller, int replicas) {
        ObjectNode workload = put(resource, key, controller);
        workload.putObject("spec").put("replicas", replicas);
        return workload;
    }

    public ObjectNode pod(String key, String controller, String node, @Nullable Instant unreadySince) {
        ObjectNode pod = put("pods", key, controller);
        pod.putObject("spec").put("nodeName", node).put("restartPolicy", "Always");
        condition(
                pod,
                "Ready",
                unreadySince == null ? "True" : "False",
                unreadySince == null ? Instant.EPOCH : unreadySince);
        return pod;
    }

    /** Makes the object's controller one of another kind, whose name is its UID. */
    public static ObjectNode ownedBy(String kind, ObjectNode object) {
        ObjectNode reference = object.withObject("/metadata/ownerReferences/0");
        reference.put("apiVersion", "example.com/v1").put("kind", kind).set("name", reference.get("uid"));
        return object;
    }

    static void condition(ObjectNode object, String type, String status, Instant since) {
        object.withArray("/status/conditions")
                .addObject()
                .put("type", type)
                .put("status", status)
                .put("lastTransitionTime", since.toString());
    }

    ObjectNode put(String resource, String key, String controller) {
        String[] parts = key.split("/", -1);
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        ObjectNode metadata = object.putObject("metadata")
                .put("namespace", parts[0])
                .put("name", parts[1])
                .put("uid", parts[1])
                .put("creationTimestamp", Instant.EPOCH.toString());
        if (!controller.isEmpty()) {
            metadata.putArray("ownerReferences")
                    .addObject()
                    .put("controller", true)
                    .put("apiVersion", "apps/v1")
                    .put("uid", controller);
        }
        resources.computeIfAbsent(resource, _ -> new TreeMap<>()).put(key, object);
        return object;
    }
}
