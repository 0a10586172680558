package io.kvorum.membership.node;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;

/**
 * A joining node, and the locations of its files.
 *
 * @param addresses the addresses at which the API server reaches this node
 * @param server the URL to join
 * @param directory such as {@code /var/lib/rancher/k3s/agent}
 * @param passwordFile such as {@code /etc/rancher/node/password}
 */
public record JoiningNode(String name, List<String> addresses, URI server, Path directory, Path passwordFile) {
    public JoiningNode {
        addresses = List.copyOf(addresses);
    }

    Path serverCa() {
        return directory.resolve("server-ca.crt");
    }

    Path clientCa() {
        return directory.resolve("client-ca.crt");
    }

    Path settings() {
        return directory.resolve("etc/k3s-cluster-settings.json");
    }

    /** Returns the file that lists the last known servers, as in K3s. */
    public Path serverList() {
        return directory.resolve("etc/k3s-agent-load-balancer.json");
    }
}
