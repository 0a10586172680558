package io.kvorum.membership;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.informer.Informers;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.model.UrlHost;
import io.kvorum.store.Store;
import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.Route.Access;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Membership for servers that share a datastore, in which each registers itself. */
public final class DatastoreMembership implements ClusterMembership {
    private final Store store;
    private final MemberIdentity self;
    private final int apiPort;
    private final @Nullable SoleServer sole;
    private volatile @Nullable ApiServerRecords records;

    /**
     * The only server that can use its datastore. It appears to etcd clients as a single-member cluster.
     *
     * @param address its node's address
     * @param letOthersJoin schedules a migration to embedded etcd if possible, and returns the message for joining servers
     */
    public record SoleServer(String address, Supplier<String> letOthersJoin) {}

    /** @param sole null if servers share the datastore */
    public DatastoreMembership(Store store, MemberIdentity self, int apiPort, @Nullable SoleServer sole) {
        this.store = store;
        this.self = self;
        this.apiPort = apiPort;
        this.sole = sole;
    }

    @Override
    public String name() {
        return "cluster membership";
    }

    /** The routes that respond to servers that try to join with {@code --server}. */
    @Override
    public List<Route> routes() {
        return Stream.of("/db/info", "/db/join").map(this::route).toList();
    }

    private Route route(String path) {
        return sole == null
                ? Route.refusing(
                        path,
                        Access.SERVERS,
                        "this cluster uses an external datastore: start the server with the same --datastore-endpoint "
                                + "and --token, and without --server")
                : Route.postponing(path, Access.SERVERS, sole.letOthersJoin());
    }

    @Override
    public List<ClusterMember> servers() {
        List<ClusterMember> servers = new ArrayList<>();
        servers.add(new ClusterMember(self.id(), self.name(), List.of(), List.of(), false));
        ApiServerRecords known = records;
        if (known != null) {
            servers.addAll(known.others());
        }
        return servers;
    }

    @Override
    public List<String> otherServers() {
        ApiServerRecords known = records;
        return known == null
                ? List.of()
                : known.otherAddresses().stream()
                        .map(address -> "https://" + UrlHost.of(address) + ":" + apiPort)
                        .toList();
    }

    @Override
    public List<String> etcdAddresses() {
        return sole == null ? List.of() : List.of(sole.address());
    }

    @Override
    public ApiServerAddresses announce(String address) {
        if (sole != null) {
            return new ApiServerAddresses() {
                @Override
                public List<String> all() {
                    return List.of(address);
                }

                @Override
                public void close() {}
            };
        }
        var fresh = new ApiServerRecords(store, address, self);
        records = fresh;
        return fresh.start();
    }

    @Override
    public Map<String, String> etcdAnnotations(String address) {
        return sole == null ? Map.of() : Map.of(NodeRoles.ADDRESS_ANNOTATION, address);
    }

    @Override
    public AutoCloseable lead(
            KubernetesClient client, Informers informers, Consumer<String> warning, InstantSource clock) {
        return new MemberRemoval(client, informers, MemberRemoval.Departure.none());
    }

    @Override
    public void close() {}
}
