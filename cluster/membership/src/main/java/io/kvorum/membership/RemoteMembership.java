package io.kvorum.membership;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.informer.Informers;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.externaletcd.ExternalEtcd;
import io.kvorum.files.ChecksummedFile;
import io.kvorum.http.Exchange;
import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerJson;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.membership.succession.Standing;
import io.kvorum.model.Bytes;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.pki.Trust;
import io.kvorum.raft.MemberId;
import io.kvorum.store.StoreException;
import io.kvorum.supervisor.MemberList;
import io.kvorum.supervisor.RequestRejected;
import io.kvorum.supervisor.Route;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedTrustManager;

/** Membership for a server that uses the embedded etcd of other servers. Follows their member list in the background. Thread-safe. */
public final class RemoteMembership implements ClusterMembership {
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final Duration JOIN_LIMIT = Duration.ofSeconds(85);

    private final ExternalEtcd store;
    private final ClusterMember self;
    private final X509ExtendedTrustManager trust;
    private final BackgroundTask task;
    private volatile List<ClusterMember> servers = List.of();

    /**
     * @param url this server's URL at its node IP
     * @param trust accepts the cluster's servers
     * @param endpointsFile receives the members' client URLs, for the next start
     */
    public RemoteMembership(
            ExternalEtcd store,
            MemberIdentity identity,
            String url,
            X509ExtendedTrustManager trust,
            Path endpointsFile) {
        this.store = store;
        this.trust = trust;
        this.self = new ClusterMember(identity.id(), identity.name(), List.of(), List.of(url), false);
        sync();
        this.task = BackgroundTask.named("etcd-members")
                .every(INTERVAL)
                .expecting(StoreException.class, UncheckedIOException.class)
                .uninterruptible()
                .build(() -> {
                    sync();
                    ChecksummedFile.write(
                            endpointsFile,
                            members()
                                    .flatMap(member -> member.clientUrls().stream())
                                    .collect(Collectors.joining(",")));
                });
    }

    private void sync() {
        Stream<ClusterMember> members = store.cluster().syncMembers().stream()
                .map(each -> new ClusterMember(
                        new MemberId(each.id()), each.name(), each.peerUrls(), each.clientUrls(), each.isLearner()));
        Stream<ClusterMember> others = ApiServerLeases.serversWithoutMember(store).stream()
                .filter(each -> !each.id().equals(self.id()));
        servers = Stream.of(members, others, Stream.of(self))
                .flatMap(Function.identity())
                .toList();
    }

    private Stream<ClusterMember> members() {
        return servers.stream().filter(server -> server.isEtcdMember() && !server.isWitness() && !server.isLearner());
    }

    @Override
    public String name() {
        return "cluster membership";
    }

    @Override
    public void start() {
        task.start();
    }

    /** Lets servers join through this one, which may be all that a load balancer offers. */
    @Override
    public List<Route> routes() {
        return List.of(
                Route.of("/db/info", List.of("GET"), Route.Access.SERVERS, this::forward),
                Route.of(MemberList.SEAT_PATH, List.of("GET"), Route.Access.SERVERS, this::forward),
                Route.of(Standing.PATH, List.of("GET"), Route.Access.SERVERS, this::forward),
                Route.of("/db/join", List.of("POST"), Route.Access.SERVERS, this::forward));
    }

    private void forward(Exchange exchange) throws IOException {
        var client = new ServerClient(
                        members().map(this::url).map(URI::create).toList(), Trust.clientContext(trust, null))
                .authorizedBy(exchange.requestHeaders().first("Authorization").orElse(""));
        ServerRequest request = exchange.method().equals("GET")
                ? ServerRequest.get(exchange.path() + "?" + exchange.rawQuery())
                : ServerRequest.post(
                                exchange.path(),
                                ServerJson.TYPE,
                                Bytes.wrap(exchange.body().readAllBytes()))
                        .within(JOIN_LIMIT);
        try {
            exchange.respond(200, ServerJson.TYPE, client.send(request).body().toByteArray());
        } catch (ServerRequestFailed e) {
            if (!e.isRejection()) {
                throw e;
            }
            throw new RequestRejected(e.status(), String.valueOf(e.getMessage()));
        }
    }

    private String url(ClusterMember server) {
        return "https://" + ClusterMembership.host(server) + ":"
                + URI.create(self.clientUrls().getFirst()).getPort();
    }

    @Override
    public List<ClusterMember> servers() {
        return servers;
    }

    @Override
    public List<String> otherServers() {
        return servers.stream()
                .filter(server -> !server.equals(self))
                .map(this::url)
                .sorted()
                .distinct()
                .toList();
    }

    /** The members publish their addresses themselves. */
    @Override
    public List<String> etcdAddresses() {
        return List.of();
    }

    @Override
    public ApiServerAddresses announce(String address) {
        return new ApiServerLeases(
                store,
                new LeaseClient.Remote(store.cluster()),
                address,
                ApiServerLeases.metadata(self),
                new SecureRandom());
    }

    @Override
    public Map<String, String> etcdAnnotations(String address) {
        return Map.of();
    }

    @Override
    public AutoCloseable lead(
            KubernetesClient client, Informers informers, Consumer<String> warning, InstantSource clock) {
        throw new IllegalStateException("only an etcd member leads the datastore");
    }

    @Override
    public void close() {
        task.cancel();
    }
}
