package io.kvorum.servicelb;

import io.fabric8.kubernetes.api.model.Service;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The holder of each port on each node and virtual IP, during one assignment. Not thread-safe. */
final class PortHolders {
    private final Map<String, Map<NodePort, String>> byNode = new HashMap<>();
    private final Set<HostPorts.Taken> assigned = new HashSet<>();

    /** Returns the key that stands for a virtual IP in place of a node's name. No node can have it as its name. */
    static String virtual(String address) {
        return "/" + address;
    }

    /** Records a holder, unless the port already has one. */
    void take(HostPorts.Taken port) {
        byNode.computeIfAbsent(port.node(), _ -> new HashMap<>()).putIfAbsent(port.port(), port.holder());
    }

    /** Assigns all of the Service's ports. If another holder has one of them, assigns none and returns that port. */
    Optional<HostPorts.Taken> assign(String node, Service service) {
        String self = HostPorts.holder(service);
        Map<NodePort, String> held = byNode.getOrDefault(node, Map.of());
        List<HostPorts.Taken> ports = NodePort.allOf(service).stream()
                .map(port -> new HostPorts.Taken(node, port, held.getOrDefault(port, self)))
                .toList();
        Optional<HostPorts.Taken> conflict =
                ports.stream().filter(port -> !port.holder().equals(self)).findFirst();
        if (conflict.isEmpty()) {
            ports.forEach(this::take);
            assigned.addAll(ports);
        }
        return conflict;
    }

    Set<HostPorts.Taken> assigned() {
        return Collections.unmodifiableSet(assigned);
    }
}
