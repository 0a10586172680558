package io.kvorum.membership;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.informer.Informers;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.model.ShutdownStack;
import io.kvorum.supervisor.MemberEndpoints;
import io.kvorum.supervisor.Route;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Membership for embedded etcd: admits joining servers and records the addresses of the others. */
public final class EtcdMembership implements ClusterMembership {
    private final Path serverDirectory;
    private final EmbeddedStore store;
    private final MemberIdentity self;
    private final int apiPort;
    private final boolean servesApi;
    private final ShutdownStack parts = new ShutdownStack();
    private Seats seats;
    private List<Route> otherRoutes = List.of();

    /**
     * @param serverDirectory {@code <data-dir>/server}
     * @param apiPort the port on which the servers listen
     */
    public EtcdMembership(
            Path serverDirectory, EmbeddedStore store, MemberIdentity self, int apiPort, boolean servesApi) {
        this.servesApi = servesApi;
        this.serverDirectory = serverDirectory;
        this.store = store;
        this.self = self;
        this.apiPort = apiPort;
        this.seats = new Seats(store, ReplacementPolicy.NONE);
    }

    /** Call it before the routes are served. */
    public EtcdMembership replacing(ReplacementPolicy policy) {
        seats = new Seats(store, policy);
        return this;
    }

    /** Call it before the routes are served. */
    public EtcdMembership serving(List<Route> routes) {
        otherRoutes = List.copyOf(routes);
        return this;
    }

    @Override
    public String name() {
        return "cluster membership";
    }

    @Override
    public List<Route> routes() {
        return Stream.concat(
                        new MemberEndpoints(new EtcdMemberManager(store.members(), self.clusterId(), seats))
                                .routes().stream(),
                        otherRoutes.stream())
                .toList();
    }

    @Override
    public void start() {
        parts.started("known servers", new KnownServersFile(serverDirectory, store, self, apiPort));
    }

    @Override
    public List<ClusterMember> servers() {
        return Stream.concat(store.members().all().stream(), ApiServerLeases.serversWithoutMember(store).stream())
                .toList();
    }

    @Override
    public List<String> otherServers() {
        return Stream.concat(
                        KnownServersFile.otherServers(store, self, apiPort).stream(),
                        ApiServerLeases.serversWithoutMember(store).stream()
                                .flatMap(server -> server.clientUrls().stream()))
                .sorted()
                .distinct()
                .toList();
    }

    @Override
    public List<String> etcdAddresses() {
        return KnownServersFile.storeAddresses(store);
    }

    @Override
    public ApiServerAddresses announce(String address) {
        return servesApi
                ? new ApiServerLeases(
                        store,
                        new LeaseClient.Local(store),
                        address,
                        JsonMapper.shared().createObjectNode(),
                        new SecureRandom())
                : () -> ApiServerLeases.addresses(store);
    }

    @Override
    public Map<String, String> etcdAnnotations(String address) {
        return Map.of(MemberRemoval.MEMBER_ANNOTATION, self.name(), NodeRoles.ADDRESS_ANNOTATION, address);
    }

    @Override
    public AutoCloseable lead(
            KubernetesClient client, Informers informers, Consumer<String> warning, InstantSource clock) {
        var tasks = new ShutdownStack();
        tasks.started("removal of members", new MemberRemoval(client, informers, new EtcdMemberRemover(store)));
        tasks.started("unreachable members", UnreachableMembers.watch(store, informers, warning, clock));
        if (seats.policy().isEnabled()) {
            tasks.started("replacement of members", new MemberReplacement(store, client, informers, seats));
        }
        return tasks;
    }

    @Override
    public void close() {
        parts.close();
    }
}
