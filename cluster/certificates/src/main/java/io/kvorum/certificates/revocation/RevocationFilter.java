package io.kvorum.certificates.revocation;

import io.kvorum.http.ClientConnection;
import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.http.ForwardingExchange;
import io.kvorum.http.client.ServerJson;
import io.kvorum.model.SubjectName;
import io.kvorum.pki.revocation.NodeBinding;
import io.kvorum.pki.revocation.RevokedNodes;
import io.kvorum.supervisor.NodeIdentities;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes revoked client certificates from the requests on the API port, which are then rejected and audited as unauthenticated.
 * Thread-safe.
 *
 * <p>An unbound certificate of a shared user may belong to any agent. Once a node is revoked, such a certificate is accepted only from the
 * address of an agent that can still need it: one that has presented a valid, unbound kubelet certificate.
 */
final class RevocationFilter {
    private static final Logger LOG = LoggerFactory.getLogger(RevocationFilter.class);
    private static final String NODE_USER = "system:node:";
    private static final int MAX_CLIENTS = 2048;

    private record Client(String address, X509Certificate certificate) {}

    private enum Type {
        BOUND_KUBELET,
        UNBOUND_KUBELET,
        UNBOUND_SHARED,
        OTHER
    }

    /** @param node empty if the certificate names none */
    private record Owner(Type type, String node) {
        static Owner of(X509Certificate certificate) {
            String user = SubjectName.of(certificate).commonName();
            Optional<NodeBinding> binding = NodeBinding.of(certificate);
            if (user.startsWith(NODE_USER)) {
                return new Owner(
                        binding.isPresent() ? Type.BOUND_KUBELET : Type.UNBOUND_KUBELET,
                        user.substring(NODE_USER.length()));
            }
            boolean isUnboundShared = binding.isEmpty() && NodeBinding.SHARED_USERS.contains(user);
            return new Owner(
                    isUnboundShared ? Type.UNBOUND_SHARED : Type.OTHER,
                    binding.map(NodeBinding::node).orElse(""));
        }
    }

    private final RevokedNodes revoked;
    /** Guarded by this. When it is full, the least recent client is dropped until its next request. */
    private final LinkedHashMap<Client, Owner> clients = new LinkedHashMap<>(16, 0.75f, true);
    /** The clients whose rejection was logged; a subset of {@link #clients}. Guarded by this. */
    private final Set<Client> logged = new HashSet<>();

    RevocationFilter(RevokedNodes revoked) {
        this.revoked = revoked;
    }

    void handle(Exchange exchange, Endpoint next) throws IOException {
        List<X509Certificate> chain = exchange.peerCertificates();
        if (chain.isEmpty()) {
            next.handle(exchange);
            return;
        }
        String remote = exchange.remoteAddress();
        var client = new Client(remote.substring(0, Math.max(0, remote.lastIndexOf(':'))), chain.getFirst());
        Owner owner = remember(client);
        if (exchange.path().equals(NodeIdentities.VALIDITY_PATH)
                && !owner.node().isEmpty()) {
            boolean isValid = isValid(client, owner);
            ServerJson.respondWithText(
                    exchange,
                    isValid ? 200 : 410,
                    isValid ? "the certificate is valid" : "the certificate has been revoked");
            return;
        }
        if (revoked.isEmpty() || isValid(client, owner)) {
            next.handle(exchange);
            return;
        }
        if (isFirstRejection(client)) {
            LOG.atWarn()
                    .addKeyValue(
                            "certificate", SubjectName.of(client.certificate()).commonName())
                    .addKeyValue("address", client.address())
                    .log("rejected a client certificate because of a node revocation");
        }
        next.handle(new ForwardingExchange(exchange) {
            @Override
            public List<X509Certificate> peerCertificates() {
                return List.of();
            }
        });
        if (owner.type() == Type.UNBOUND_SHARED) {
            // An upgraded agent presents its new certificate only on a new connection.
            exchange.connection().ifPresent(ClientConnection::abort);
        }
    }

    private synchronized Owner remember(Client client) {
        Owner known = clients.get(client);
        if (known != null) {
            return known;
        }
        Owner owner = Owner.of(client.certificate());
        if (owner.type() == Type.BOUND_KUBELET) {
            clients.values().removeIf(new Owner(Type.UNBOUND_KUBELET, owner.node())::equals);
        }
        clients.put(client, owner);
        if (clients.size() > MAX_CLIENTS) {
            clients.pollFirstEntry();
        }
        logged.retainAll(clients.keySet());
        return owner;
    }

    private synchronized boolean isFirstRejection(Client client) {
        return logged.add(client);
    }

    private boolean isValid(Client client, Owner owner) {
        return owner.type() == Type.UNBOUND_SHARED
                ? unboundAgents().containsKey(client.address())
                : !revoked.rejectsCertificate(owner.node(), client.certificate());
    }

    /** Returns the addresses from which unbound shared certificates are accepted, each with the name of an agent there. */
    synchronized SortedMap<String, String> unboundAgents() {
        SortedMap<String, String> agents = new TreeMap<>();
        clients.forEach((client, owner) -> {
            if (owner.type() == Type.UNBOUND_KUBELET && isValid(client, owner)) {
                agents.put(client.address(), owner.node());
            }
        });
        return agents;
    }

    /** Returns true if the connection may belong to one of these revoked nodes. Any other client reconnects. */
    boolean mustClose(ClientConnection connection, List<String> nodes) {
        if (nodes.stream().map(RevokedNodes::connectionTag).anyMatch(connection.tags()::contains)) {
            return true;
        }
        List<X509Certificate> chain = connection.peerCertificates();
        if (chain.isEmpty()) {
            return false;
        }
        Owner owner = Owner.of(chain.getFirst());
        return owner.type() == Type.UNBOUND_SHARED || revoked.rejectsCertificate(owner.node(), chain.getFirst());
    }
}
