package io.kvorum.supervisor;

import io.kvorum.http.BodyTooLarge;
import io.kvorum.http.Exchange;
import io.kvorum.model.LazyTimer;
import io.kvorum.model.share.ConcurrencyLimit;
import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.CertificateRequest;
import io.kvorum.pki.Identity;
import io.kvorum.pki.LeafProfile;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.revocation.NodeBinding;
import java.io.IOException;
import java.net.InetAddress;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Signs node certificates. From a CSR only the public key is used; the caller's identity determines the subject. Without a CSR, a key is
 * generated and appended to the certificate, as old K3s agents expect. Thread-safe.
 */
final class NodeCertificates {
    private static final int MAX_REQUEST_BYTES = 16 << 10;
    private static final Duration BODY_TIMEOUT = Duration.ofSeconds(10);

    private final ServerCertificates certificates;
    private final NodeIdentities identities;
    private final ServingNames serverNames;
    private final JoinLimit limit;
    private final LazyTimer timer = new LazyTimer();

    NodeCertificates(
            ServerCertificates certificates, NodeIdentities identities, ServingNames serverNames, JoinLimit limit) {
        this.certificates = certificates;
        this.identities = identities;
        this.serverNames = serverNames;
        this.limit = limit;
    }

    void servingKubelet(SupervisorCaller caller, Exchange exchange) throws IOException {
        respond(caller, exchange, certificates.serverCa(), () -> servingProfile(identities.verify(exchange), exchange));
    }

    /**
     * Omits the API servers' names instead of rejecting them, because an agent can have one, for example behind NAT. The DNS name
     * localhost always remains, so no client falls back to the common name.
     */
    private LeafProfile servingProfile(NodeBinding binding, Exchange exchange) {
        String node = binding.node();
        List<String> names = new ArrayList<>(List.of(node, "localhost", "127.0.0.1"));
        for (String address :
                exchange.requestHeaders().first("k3s-Node-IP").orElse("").split(",", -1)) {
            if (!address.isBlank()) {
                names.add(literal(address.strip()));
            }
        }
        names.removeIf(serverNames.reserved()::overlaps);
        names.add(binding.uri());
        return LeafProfile.server(node, names);
    }

    private static String literal(String address) {
        try {
            return InetAddress.ofLiteral(address).getHostAddress();
        } catch (IllegalArgumentException e) {
            throw new RequestRejected(
                    400, "the header k3s-Node-IP contains \"%s\", which is not an IP address".formatted(address));
        }
    }

    /** A node that has joined can renew its certificate with any release, because its pods depend on that. */
    void clientKubelet(SupervisorCaller caller, Exchange exchange) throws IOException {
        if (exchange.peerCertificates().isEmpty()) {
            JoinerRelease.requireSupported(exchange);
        }
        respond(caller, exchange, certificates.clientCa(), () -> identities.kubelet(exchange));
    }

    /** Certifies the key of an expired certificate again. The caller is anonymous. */
    void expiredClientKubelet(SupervisorCaller caller, Exchange exchange) throws IOException {
        byte[] request = readRequest(exchange);
        PublicKey key = keyOf(request);
        X509Certificate expired = ExpiredCertificate.verified(exchange, key, certificates.clientAuthorities())
                .orElseThrow(() -> new RequestRejected(
                        401, "the expired certificate is not of this cluster, or not for this key"));
        Replies.text(
                exchange,
                limit.run(
                        JoinClient.of(caller, exchange),
                        () -> sign(certificates.clientCa(), identities.returningKubelet(expired, exchange), request)));
    }

    void clientKubeProxy(SupervisorCaller caller, Exchange exchange) throws IOException {
        respond(caller, exchange, certificates.clientCa(), () -> identities.shared("system:kube-proxy", exchange));
    }

    void clientController(SupervisorCaller caller, Exchange exchange) throws IOException {
        respond(caller, exchange, certificates.clientCa(), () -> identities.shared("system:k3s-controller", exchange));
    }

    private void respond(
            SupervisorCaller caller,
            Exchange exchange,
            CertificateAuthority authority,
            ConcurrencyLimit.Work<LeafProfile, IOException> profile)
            throws IOException {
        byte[] request = exchange.method().equals("POST") ? readRequest(exchange) : new byte[0];
        Replies.text(
                exchange, limit.run(JoinClient.of(caller, exchange), () -> sign(authority, profile.run(), request)));
    }

    private byte[] readRequest(Exchange exchange) {
        LazyTimer.Timeout timeout = timer.schedule(BODY_TIMEOUT.toNanos(), Thread.currentThread()::interrupt);
        try {
            byte[] request = exchange.body().readNBytes(MAX_REQUEST_BYTES + 1);
            if (request.length > MAX_REQUEST_BYTES) {
                throw new BodyTooLarge(MAX_REQUEST_BYTES);
            }
            return request;
        } catch (BodyTooLarge e) {
            throw new RequestRejected(400, "the certificate request exceeds %d bytes".formatted(MAX_REQUEST_BYTES));
        } catch (IOException e) {
            Thread.interrupted(); // the timeout's interrupt would prevent the response
            throw new RequestRejected(503, "the certificate request did not arrive completely; try again");
        } finally {
            timeout.cancel();
        }
    }

    private static String sign(CertificateAuthority authority, LeafProfile profile, byte[] request) {
        if (request.length == 0) {
            Identity made = authority.issue(profile);
            return Pem.encode(made.chain()) + Pem.encode(made.key());
        }
        return Pem.encode(authority.certify(profile, keyOf(request)));
    }

    private static PublicKey keyOf(byte[] request) {
        try {
            return CertificateRequest.parse(request).key();
        } catch (PkiException e) {
            throw new RequestRejected(400, String.valueOf(e.getMessage()));
        }
    }
}
