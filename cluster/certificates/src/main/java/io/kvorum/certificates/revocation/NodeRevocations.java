package io.kvorum.certificates.revocation;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.http.HttpsServer;
import io.kvorum.http.QueryParameters;
import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerJson;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.membership.ClusterMembership;
import io.kvorum.model.Revision;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.pki.revocation.RevokedNodes;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchStream;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.NodeCopies;
import io.kvorum.supervisor.NodeIdentities;
import io.kvorum.supervisor.RequestRejected;
import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.ServerComponent;
import io.kvorum.supervisor.SupervisorCaller;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Enforces the datastore's node revocations on this server, and serves {@code k3s node}. Thread-safe. */
public final class NodeRevocations implements ServerComponent {
    static final String REVOKE = "/v1-k3s/node/revoke";
    static final String ALLOW = "/v1-k3s/node/allow";
    static final String SYNC = "/v1-k3s/node/sync";

    private static final Logger LOG = LoggerFactory.getLogger(NodeRevocations.class);
    private static final Duration SYNC_LIMIT = Duration.ofSeconds(3);
    private static final Duration WATCH_TIMEOUT = Duration.ofMinutes(1);

    private final Store store;
    private final RevocationStore records;
    private final ClusterMembership membership;
    private final RevokedNodes revoked;
    private final RevocationFilter filter;
    private final NodeRevoker revoker;
    private final NodeNames names;
    private final RevocationMerge merge;
    private final Supplier<SSLContext> tls;
    private final BackgroundTask task = BackgroundTask.named("node-revocations")
            .continuously()
            .expecting(StoreException.class)
            .build(this::follow);
    /** Guarded by this, like the next field. */
    private Revision loaded = Revision.ZERO;

    private @Nullable HttpsServer listener;

    /**
     * Loads the revocations from the local replica and the host's record, so that they apply to the first request.
     *
     * @param readableSecrets maps the Secrets that a node can read to the user that can read them
     * @param tls authenticates to the other servers
     */
    public NodeRevocations(
            Store store,
            RevocationRecord record,
            ClusterMembership membership,
            ClusterApi cluster,
            RevokedNodes revoked,
            Function<String, SortedMap<String, String>> readableSecrets,
            NodeCopies copies,
            Supplier<SSLContext> tls) {
        this.store = store;
        this.records = new RevocationStore(store, record);
        this.membership = membership;
        this.revoked = revoked;
        this.filter = new RevocationFilter(revoked);
        this.revoker = new NodeRevoker(records, cluster, membership, readableSecrets, copies, this::catchUp);
        this.names = new NodeNames(store, cluster, revoker, revoked, this::enforceEverywhere);
        this.merge = new RevocationMerge(records, revoker, names);
        this.tls = tls;
        load(store.status().revision());
    }

    @Override
    public String name() {
        return "node revocations";
    }

    /** Returns an endpoint that passes requests on without their revoked certificates. */
    public Endpoint guard(Endpoint next) {
        return exchange -> filter.handle(exchange, next);
    }

    /** Starts following the datastore, and closing this listener's connections with revoked nodes. */
    public synchronized void enforceOn(HttpsServer server) {
        listener = server;
        task.start();
    }

    public NodeNames names() {
        return names;
    }

    @Override
    public List<Route> routes() {
        return List.of(
                route(
                        REVOKE,
                        query -> revoker.revoke(
                                node(query), query.first("force").orElse("").equals("true"))),
                route(ALLOW, query -> revoker.allow(node(query))),
                route(SYNC, _ -> JsonMapper.shared().createObjectNode()),
                new Route(NodeIdentities.PASSWORD_PATH, List.of("POST"), Route.Access.NODES, this::keepPassword));
    }

    private void keepPassword(SupervisorCaller caller, Exchange exchange) throws IOException {
        String node = caller.nodeName();
        String password =
                exchange.requestHeaders().first(NodeIdentities.PASSWORD_HEADER).orElse("");
        if (node == null || password.isEmpty()) {
            throw new RequestRejected(400, "the request needs a node's certificate and its password");
        }
        names.keep(node, password);
        ServerJson.respond(exchange, 200, JsonMapper.shared().createObjectNode());
    }

    private interface Action {
        ObjectNode run(QueryParameters query) throws IOException;
    }

    /** Returns a route that responds once this server enforces all revocations. */
    private Route route(String path, Action action) {
        return Route.of(path, List.of("POST"), Route.Access.ADMINISTRATORS, exchange -> {
            ObjectNode response = action.run(exchange.query());
            catchUp();
            store.flush();
            // The stored document with these fields is a RevocationClient.Response.
            membership.otherFullServers().forEach(response.putArray("otherServers")::add);
            filter.unboundAgents().forEach(response.putObject("unboundAgents")::put);
            ServerJson.respond(exchange, 200, response);
        });
    }

    private static String node(QueryParameters query) {
        String name = query.first("name").orElse("");
        if (!NodeIdentities.NODE_NAME.matcher(name).matches()) {
            throw new RequestRejected(400, "\"%s\" is not a valid node name".formatted(name));
        }
        return name;
    }

    private void follow() throws InterruptedException {
        Revision start = store.status().revision();
        boolean isIdentified = load(start);
        try (WatchStream changes = records.watchAfter(start)) {
            while (!task.isClosed()) {
                task.progressed();
                Optional<Revision> changed = task.idle(() -> changes.next(WATCH_TIMEOUT))
                        .filter(batch -> !batch.events().isEmpty())
                        .map(batch -> batch.upTo());
                if (changed.isPresent() || !isIdentified) {
                    isIdentified = load(changed.orElseGet(() -> store.status().revision()));
                }
            }
        }
    }

    /** A server that does not respond enforces the revocations as soon as its replica has them. */
    private void enforceEverywhere() {
        catchUp();
        for (String other : membership.otherFullServers()) {
            try {
                var _ = new ServerClient(URI.create(other), tls.get())
                        .send(ServerRequest.post(SYNC).within(SYNC_LIMIT));
            } catch (ServerRequestFailed failure) {
                LOG.atWarn()
                        .addKeyValue("server", other)
                        .addKeyValue("reason", failure.getMessage())
                        .log("a server has not confirmed that a node name has a new holder");
            }
        }
    }

    private void catchUp() {
        load(store.readBarrier());
    }

    /** Returns false if the replica does not show its cluster, as when it has just joined. */
    private boolean load(Revision at) {
        StoredRevocations stored = StoredRevocations.in(store, at);
        apply(at, stored, records.record().merge(stored));
        return !stored.cluster().isEmpty();
    }

    private synchronized void apply(Revision at, StoredRevocations stored, Map<String, ObjectNode> latest) {
        if (listener != null) { // The API is ready.
            merge.check(stored.documents(), latest);
        }
        if (at.isBefore(loaded)) {
            return;
        }
        loaded = at;
        List<String> changed = revoked.replace(RevocationStore.revocations(latest));
        if (listener != null && !changed.isEmpty()) {
            listener.closeConnections(connection -> filter.mustClose(connection, changed));
        }
    }

    @Override
    public void close() {
        task.cancel();
        merge.close();
    }
}
