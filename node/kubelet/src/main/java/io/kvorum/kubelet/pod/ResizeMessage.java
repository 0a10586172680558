package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.kvorum.kubelet.pod.state.AllocatedResources;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Formats the message of a resize event, which lists the containers' resources as JSON. Pure. */
final class ResizeMessage {
    private ResizeMessage() {}

    /** @param error empty if there is none */
    static String of(String state, Pod pod, String error) {
        ObjectNode summary = JsonNodeFactory.instance.objectNode();
        addContainers(summary, "initContainers", pod.getSpec().getInitContainers());
        addContainers(summary, "containers", pod.getSpec().getContainers());
        if (!error.isEmpty()) {
            summary.put("error", error);
        }
        return "Pod resize " + state + ": " + summary;
    }

    private static void addContainers(ObjectNode summary, String field, List<Container> containers) {
        for (Container container : containers) {
            ObjectNode resources = summary.withArrayProperty(field)
                    .addObject()
                    .put("name", container.getName())
                    .putObject("resources");
            ResourceRequirements wanted = AllocatedResources.resourcesOf(container);
            addAmounts(resources, "limits", wanted.getLimits());
            addAmounts(resources, "requests", wanted.getRequests());
        }
    }

    private static void addAmounts(ObjectNode resources, String field, Map<String, Quantity> amounts) {
        new TreeMap<>(amounts)
                .forEach((name, amount) -> resources.withObjectProperty(field).put(name, amount.toString()));
    }
}
