package io.kvorum.apiserver.proxy;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apiserver.cluster.Fields;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Selects the container of a pod that a request refers to. Thread-safe. */
final class ContainerChoice {
    private ContainerChoice() {}

    /**
     * @param wanted the requested container name; empty if none
     * @throws ApiException 400 that lists the valid container names
     */
    static String of(JsonNode pod, String wanted) {
        List<String> containers = names(pod, "containers");
        if (wanted.isEmpty() && containers.size() == 1) {
            return containers.getFirst();
        }
        List<String> all = new ArrayList<>(names(pod, "initContainers"));
        all.addAll(containers);
        all.addAll(names(pod, "ephemeralContainers"));
        if (wanted.isEmpty()) {
            throw ApiException.badRequest("a container name must be specified for pod %s, choose one of: [%s]"
                    .formatted(Fields.name(pod), String.join(" ", all)));
        }
        if (!all.contains(wanted)) {
            throw ApiException.badRequest("container %s is not valid for pod %s".formatted(wanted, Fields.name(pod)));
        }
        return wanted;
    }

    private static List<String> names(JsonNode pod, String field) {
        List<String> names = new ArrayList<>();
        pod.path("spec").path(field).forEach(each -> names.add(each.path("name").asString("")));
        return names;
    }
}
