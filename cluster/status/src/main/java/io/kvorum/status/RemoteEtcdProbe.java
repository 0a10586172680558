package io.kvorum.status;

import io.kvorum.engine.member.ClusterMember;
import io.kvorum.engine.state.Replica;
import io.kvorum.membership.EtcdMemberManager;
import io.kvorum.status.DatastoreProbe.Member;
import io.kvorum.status.DatastoreProbe.Usage;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads the state of embedded etcd on a server that has no member. The members' reports supply the leader and the size. Thread-safe.
 *
 * @param connection the probe of this server's connection to the members
 */
public record RemoteEtcdProbe(ExternalProbe connection, String nodeName, Supplier<List<ClusterMember>> servers)
        implements DatastoreProbe {
    @Override
    public String kind() {
        return ClusterStatus.Datastore.ETCD;
    }

    @Override
    public boolean isReplicated() {
        return true;
    }

    @Override
    public Replica replica() {
        return connection.replica();
    }

    @Override
    public List<Member> members(List<NodeState> nodes) {
        return servers.get().stream()
                .map(server -> Member.of(
                        server,
                        !server.isEtcdMember()
                                        && EtcdMemberManager.nodeOf(server.name())
                                                .equals(nodeName)
                                ? nodeName
                                : null,
                        false))
                .toList();
    }

    @Override
    public Usage usage() {
        return Usage.UNKNOWN;
    }

    @Override
    public Optional<String> outage() {
        return connection.outage();
    }
}
