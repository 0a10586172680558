package io.kvorum.scheduler.state;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;

/** A port that a pod takes on its node. */
public record HostPort(String address, String protocol, int number) {
    private static final String ANY = "0.0.0.0";

    static List<HostPort> of(Pod pod) {
        List<HostPort> ports = new ArrayList<>();
        for (Container container : pod.getSpec().getContainers()) {
            collect(container, ports);
        }
        for (Container container : pod.getSpec().getInitContainers()) {
            if ("Always".equals(container.getRestartPolicy())) {
                collect(container, ports);
            }
        }
        return List.copyOf(ports);
    }

    private static void collect(Container container, List<HostPort> ports) {
        for (ContainerPort port : container.getPorts()) {
            if (port.getHostPort() != null && port.getHostPort() > 0) {
                String address = port.getHostIP() == null || port.getHostIP().isEmpty() ? ANY : port.getHostIP();
                ports.add(new HostPort(
                        address, port.getProtocol() == null ? "TCP" : port.getProtocol(), port.getHostPort()));
            }
        }
    }

    boolean collidesWith(HostPort other) {
        return number == other.number
                && protocol.equals(other.protocol)
                && (address.equals(other.address) || address.equals(ANY) || other.address.equals(ANY));
    }
}
