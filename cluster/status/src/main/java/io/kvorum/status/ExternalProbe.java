package io.kvorum.status;

import io.kvorum.engine.state.Replica;
import io.kvorum.status.DatastoreProbe.Member;
import io.kvorum.status.DatastoreProbe.Usage;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads the state of a datastore that the servers do not replicate: SQLite, a database server or an external etcd. Thread-safe. */
public final class ExternalProbe implements DatastoreProbe {
    private static final Duration READ_LIMIT = Duration.ofMillis(200);

    private final Source source;
    private final String nodeName;
    private final String address;
    private volatile boolean isLeader;

    /**
     * The datastore.
     *
     * @param isShared true if several servers can use it
     * @param otherServers the URLs of the other running servers
     */
    public record Source(
            String kind, Store store, boolean isShared, Supplier<Usage> usage, Supplier<List<String>> otherServers) {}

    private ExternalProbe(Source source, String nodeName, String address) {
        this.source = source;
        this.nodeName = nodeName;
        this.address = address;
    }

    public static ExternalProbe of(Source source, String nodeName, String address) {
        var probe = new ExternalProbe(source, nodeName, address);
        source.store().onLeadership(fence -> probe.isLeader = fence != null);
        return probe;
    }

    @Override
    public String kind() {
        return source.kind();
    }

    @Override
    public boolean isReplicated() {
        return false;
    }

    @Override
    public Replica replica() {
        return new Replica(isLeader, source.store().leaderlessSince().isEmpty(), null, null, null);
    }

    /**
     * Returns all servers, from both the datastore and the Nodes: the datastore no longer lists a stopped server, whose Node remains,
     * and a server without a kubelet has no Node.
     */
    @Override
    public List<Member> members(List<NodeState> nodes) {
        List<Member> members = new ArrayList<>(List.of(new Member(nodeName, address, true, false, isLeader)));
        if (!source.isShared()) {
            return members;
        }
        nodes.stream()
                .filter(node -> node.isServer() && !node.name().equals(nodeName))
                .forEach(node -> members.add(new Member(node.name(), node.address(), false, false, false)));
        for (String url : source.otherServers().get()) {
            String host = URI.create(url).getHost().replaceAll("[\\[\\]]", "");
            if (members.stream().noneMatch(member -> member.address().equals(host))) {
                members.add(new Member(host, host, false, false, false));
            }
        }
        return members;
    }

    @Override
    public Usage usage() {
        return source.usage().get();
    }

    @Override
    public Optional<String> outage() {
        try {
            source.store().readBarrier(READ_LIMIT);
            return source.store().trouble();
        } catch (StoreException e) {
            return Optional.of(source.store().outageReason());
        }
    }
}
