package io.kvorum.kinds.core;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Clears the fields that a Service no longer needs after its type changes, unless the client changed them too: unchanged values were
 * only copied from an earlier read. Stateless.
 */
final class ServiceTypeChange {
    private static final List<String> OF_ADDRESSES = List.of("clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy");

    private final ObjectNode next;
    private final JsonNode old;

    private ServiceTypeChange(ObjectNode next, JsonNode old) {
        this.next = next;
        this.old = old;
    }

    static void apply(ObjectNode nextSpec, JsonNode oldSpec) {
        new ServiceTypeChange(nextSpec, oldSpec).wipe();
    }

    private void wipe() {
        if (ends(spec -> !type(spec).equals("ExternalName"))) {
            OF_ADDRESSES.forEach(this::removeUnchanged);
            removeUnchanged("internalTrafficPolicy");
        }
        if (ends(spec -> type(spec).equals("LoadBalancer"))) {
            List.of("allocateLoadBalancerNodePorts", "loadBalancerClass").forEach(this::removeUnchanged);
        }
        if (ends(spec -> Set.of("NodePort", "LoadBalancer").contains(type(spec)))) {
            removeNodePorts();
        }
        if (ends(ServiceSpec::isReachableFromOutside)) {
            removeUnchanged("externalTrafficPolicy");
        }
        if (ends(ServiceSpec::needsHealthPort)) {
            removeUnchanged("healthCheckNodePort");
        }
    }

    private boolean ends(Predicate<JsonNode> isSo) {
        return isSo.test(old) && !isSo.test(next);
    }

    private void removeUnchanged(String field) {
        if (next.path(field).equals(old.path(field))) {
            next.remove(field);
        }
    }

    private void removeNodePorts() {
        Set<Integer> before = ServiceSpec.nodePorts(old);
        for (JsonNode port : next.path("ports")) {
            if (before.contains(port.path("nodePort").asInt(0))) {
                ((ObjectNode) port).remove("nodePort");
            }
        }
    }

    private static String type(JsonNode spec) {
        return spec.path("type").asString("ClusterIP");
    }
}
