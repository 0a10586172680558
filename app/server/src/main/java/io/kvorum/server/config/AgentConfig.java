package io.kvorum.server.config;

import io.kvorum.membership.node.JoiningNode;
import io.kvorum.model.IpFamily;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.server.config.ServerConfig.NodeSettings;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;

/**
 * The validated configuration of an agent.
 *
 * @param server the URL of a server or of a load balancer in front of the servers, such as {@code https://10.0.0.1:6443}
 * @param isBalanced true if the node runs a client-side load balancer that discovers all servers; otherwise it uses only {@code server}
 * @param balancerPort the loopback port of that load balancer
 */
public record AgentConfig(
        Path dataDir,
        URI server,
        JoinSecret token,
        boolean isBalanced,
        int balancerPort,
        NodeSettings node,
        NodeAddressSelector addresses,
        boolean isVerbose) {
    /** The token that this node joins with. */
    public record JoinSecret(String text) {
        /** Hides the token. */
        @Override
        public String toString() {
            return "JoinSecret[]";
        }
    }

    public Path agentDirectory() {
        return NodeFile.AGENT.in(dataDir);
    }

    public JoiningNode joiningNode() {
        return new JoiningNode(node.name(), node.addresses(), server, agentDirectory(), NodeFile.NODE_PASSWORD.path());
    }

    /** Returns the configuration with the node's addresses in the IP families of these ranges. */
    public AgentConfig forCluster(List<String> clusterCidrs) {
        return new AgentConfig(
                dataDir,
                server,
                token,
                isBalanced,
                balancerPort,
                node.withAddresses(addresses.select(IpFamily.allOf(clusterCidrs))),
                addresses,
                isVerbose);
    }
}
