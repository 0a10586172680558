package io.kvorum.membership;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.informer.Informers;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.supervisor.ServerComponent;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The servers of a cluster, and how they join and leave. The implementation depends on the datastore. */
public interface ClusterMembership extends ServerComponent {
    /** All servers, including this one and the witnesses. */
    List<ClusterMember> servers();

    /** The servers that read API objects, and so must agree on the secrets encryption keys. */
    default List<ClusterMember> fullServers() {
        return servers().stream().filter(server -> !server.isWitness()).toList();
    }

    /** Returns true if a server has this node name, even if it has no Node. */
    default boolean hasServer(String node) {
        return servers().stream()
                .anyMatch(server -> EtcdMemberManager.nodeOf(server.name()).equals(node));
    }

    /** Returns the sorted URLs of the other servers, such as {@code https://10.0.0.2:6443}. */
    List<String> otherServers();

    /** Like {@link #otherServers}, without the witnesses. */
    default List<String> otherFullServers() {
        List<String> witnesses = servers().stream()
                .filter(ClusterMember::isWitness)
                .map(ClusterMembership::host)
                .toList();
        return otherServers().stream()
                .filter(url -> !witnesses.contains(URI.create(url).getHost()))
                .toList();
    }

    /** Returns the host of a server of embedded etcd, as in a URL. */
    static String host(ClusterMember server) {
        return URI.create((server.isEtcdMember() ? server.peerUrls() : server.clientUrls()).getFirst())
                .getHost();
    }

    /** The addresses at which servers serve the etcd API, such as {@code 10.0.0.2}; empty with an external datastore. */
    List<String> etcdAddresses();

    /** Announces to the other servers that an API server runs at this address, until the result is closed. */
    ApiServerAddresses announce(String address);

    /**
     * The Node annotations that describe this server's etcd member.
     *
     * @param address the address of this server's node
     * @return empty with an external datastore
     */
    Map<String, String> etcdAnnotations(String address);

    /**
     * Starts the leader's tasks: removes members whose Node is deleted, and warns about unreachable members without a Node.
     *
     * @param client a client whose writes fail once another server is the leader
     * @return stops the tasks when closed
     */
    AutoCloseable lead(KubernetesClient client, Informers informers, Consumer<String> warning, InstantSource clock);
}
