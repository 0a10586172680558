package io.kvorum.membership;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Informers;
import io.kvorum.engine.ClusterMember;
import io.kvorum.supervisor.ServerPart;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Which servers a cluster has, and how they come and go: that depends on where it keeps its data. */
public interface ClusterMembership extends ServerPart {
    /** All servers, this one too: those that must agree on the keys of Secrets. */
    List<ClusterMember> servers();

    /** Such as {@code https://10.0.0.2:6443}, sorted. */
    List<String> otherServers();

    /** Where servers answer as members of an etcd, such as {@code 10.0.0.2}; none where they share another datastore. */
    List<String> etcdAddresses();

    /** Tells the other servers that an API server runs at this address, until it is closed. */
    ApiServerAddresses announce(String address);

    /**
     * What this server's Node says of the member of an etcd that the server answers as.
     *
     * @param address of this server's node
     * @return empty where servers share another datastore
     */
    Map<String, String> etcdAnnotations(String address);

    /**
     * What the leader does about servers: it ends the membership of those whose Node goes, and warns of those that are gone
     * without a Node.
     *
     * @param client whose writes fail once another server leads
     * @return ends it
     */
    AutoCloseable lead(KubernetesClient client, Informers informers, Consumer<String> warning, InstantSource clock);
}
