package io.kvorum.servicelb;

import io.fabric8.kubernetes.api.model.Service;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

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
        Optional<HostPorts.Taken> conflict = conflicts(node, service).stream().findFirst();
        if (conflict.isEmpty()) {
            var _ = assignFree(node, service);
        }
        return conflict;
    }

    /** Returns those of the Service's ports that others hold. */
    List<HostPorts.Taken> conflicts(String node, Service service) {
        return holders(node, service)
                .filter(port -> !port.holder().equals(HostPorts.holder(service)))
                .toList();
    }

    /** Assigns and returns the other ports. */
    List<NodePort> assignFree(String node, Service service) {
        List<HostPorts.Taken> free = holders(node, service)
                .filter(port -> port.holder().equals(HostPorts.holder(service)))
                .toList();
        free.forEach(this::take);
        assigned.addAll(free);
        return free.stream().map(HostPorts.Taken::port).toList();
    }

    private Stream<HostPorts.Taken> holders(String node, Service service) {
        Map<NodePort, String> held = byNode.getOrDefault(node, Map.of());
        String self = HostPorts.holder(service);
        return NodePort.allOf(service).stream()
                .map(port -> new HostPorts.Taken(node, port, held.getOrDefault(port, self)));
    }

    Set<HostPorts.Taken> assigned() {
        return Collections.unmodifiableSet(assigned);
    }
}
