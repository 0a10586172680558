package io.kvorum.membership.node;

import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.NodeRecord;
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
        return NodeFile.AGENT_SERVER_CA.inAgent(directory);
    }

    Path clientCa() {
        return NodeFile.AGENT_CLIENT_CA.inAgent(directory);
    }

    NodeRecord record(NodeFile row) {
        return new NodeRecord(row, row.inAgent(directory));
    }

    /** Returns the file that lists the last known servers, as in K3s. */
    public Path serverList() {
        return NodeFile.SERVER_LIST.inAgent(directory);
    }
}
