package io.kvorum.client.objects;

import io.fabric8.kubernetes.api.model.Node;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** The node's ports that ServiceLB uses. ServiceLB writes them into an annotation, which the scheduler reads. Stateless. */
public final class LoadBalancerPorts {
    public static final String ANNOTATION = "kvorum.io/load-balancer-ports";

    private LoadBalancerPorts() {}

    /** Returns entries such as {@code TCP/80}. */
    public static SortedSet<String> of(Node node) {
        String text = Optional.ofNullable(node.getMetadata().getAnnotations())
                .orElse(Map.of())
                .getOrDefault(ANNOTATION, "");
        SortedSet<String> ports = new TreeSet<>();
        if (!text.isEmpty()) {
            Collections.addAll(ports, text.split(",", -1));
        }
        return ports;
    }

    public static String entry(String protocol, int port) {
        return protocol + "/" + port;
    }
}
