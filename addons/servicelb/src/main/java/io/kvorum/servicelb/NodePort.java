package io.kvorum.servicelb;

import io.fabric8.kubernetes.api.model.Service;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A port and protocol on a node. */
record NodePort(String protocol, int number) {
    static NodePort of(@Nullable String protocol, int number) {
        return new NodePort(Optional.ofNullable(protocol).orElse("TCP"), number);
    }

    static List<NodePort> allOf(Service service) {
        return Optional.ofNullable(service.getSpec().getPorts()).orElse(List.of()).stream()
                .map(port -> of(port.getProtocol(), port.getPort()))
                .toList();
    }

    @Override
    public String toString() {
        return number + "/" + protocol;
    }
}
