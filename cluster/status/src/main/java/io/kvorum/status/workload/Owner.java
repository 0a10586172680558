package io.kvorum.status.workload;

import static io.kvorum.status.workload.ObjectFields.text;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The controller of an object, as its owner reference names it. The copies of a static pod on all nodes have one.
 *
 * @param isListed true for the kinds that {@link WorkloadObjects} reads
 */
record Owner(String id, WorkloadName name, boolean isListed) {
    static @Nullable Owner of(JsonNode object) {
        return object.at("/metadata/ownerReferences")
                .valueStream()
                .filter(reference -> reference.path("controller").asBoolean(false))
                .map(reference -> of(object, reference))
                .findFirst()
                .orElse(null);
    }

    private static Owner of(JsonNode object, JsonNode reference) {
        String namespace = text(object.at("/metadata/namespace"));
        String kind = plain(reference.path("kind"));
        String node = "-" + text(object.at("/spec/nodeName"));
        String pod = text(object.at("/metadata/name"));
        if (kind.equals("Node") && pod.endsWith(node)) {
            var name = new WorkloadName(
                    WorkloadName.STATIC_POD, namespace, pod.substring(0, pod.length() - node.length()));
            return new Owner(name.path(), name, false);
        }
        return new Owner(
                ObjectFields.id(object, reference.path("uid")),
                new WorkloadName(kind, namespace, plain(reference.path("name"))),
                text(reference.path("apiVersion")).equals("apps/v1"));
    }

    /** The API accepts any text in an owner reference, but it becomes part of a problem's ID and of commands. */
    private static String plain(JsonNode field) {
        return text(field).replaceAll("[^\\w.:-]", "_");
    }

    /** Returns the workload of a controller whose object is not read. */
    Workload workload(int desired, @Nullable Instant created) {
        return new Workload(id, name, null, desired, created, null, 0);
    }
}
