package io.kvorum.supervisor;

import io.kvorum.http.Exchange;
import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.CertificateRequest;
import io.kvorum.pki.Identity;
import io.kvorum.pki.LeafProfile;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.ServerCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Signs node certificates. From a CSR only the public key is used; the caller's identity determines the subject. Without a CSR, a key is
 * generated and appended to the certificate, as old K3s agents expect. Thread-safe.
 */
final class NodeCertificates {
    private static final Pattern NODE_NAME = Pattern.compile("[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?");

    private final ServerCertificates certificates;
    private final NodePasswords passwords;

    NodeCertificates(ServerCertificates certificates, NodePasswords passwords) {
        this.certificates = certificates;
        this.passwords = passwords;
    }

    void servingKubelet(SupervisorCaller caller, Exchange exchange) throws IOException {
        String node = nodeOf(caller, exchange);
        List<String> names = new ArrayList<>(List.of(node, "localhost", "127.0.0.1"));
        for (String address :
                exchange.requestHeaders().first("k3s-Node-IP").orElse("").split(",", -1)) {
            if (!address.isBlank()) {
                names.add(literal(address.strip()));
            }
        }
        answer(exchange, certificates.serverCa(), LeafProfile.server(node, names));
    }

    private static String literal(String address) {
        try {
            return InetAddress.ofLiteral(address).getHostAddress();
        } catch (IllegalArgumentException e) {
            throw new RequestRejected(
                    400, "the header k3s-Node-IP contains \"%s\", which is not an IP address".formatted(address));
        }
    }

    void clientKubelet(SupervisorCaller caller, Exchange exchange) throws IOException {
        String node = nodeOf(caller, exchange);
        answer(exchange, certificates.clientCa(), LeafProfile.client("system:node:" + node, "system:nodes"));
    }

    void clientKubeProxy(Exchange exchange) throws IOException {
        answer(exchange, certificates.clientCa(), LeafProfile.client("system:kube-proxy"));
    }

    void clientController(Exchange exchange) throws IOException {
        answer(exchange, certificates.clientCa(), LeafProfile.client("system:k3s-controller"));
    }

    private String nodeOf(SupervisorCaller caller, Exchange exchange) throws IOException {
        String name = exchange.requestHeaders().first("k3s-Node-Name").orElse("");
        if (!NODE_NAME.matcher(name).matches()) {
            throw new RequestRejected(
                    400, "the header k3s-Node-Name must contain the node name, not \"%s\"".formatted(name));
        }
        if (caller.nodeName() != null) {
            if (!caller.nodeName().equals(name)) {
                throw new RequestRejected(
                        403,
                        "the certificate belongs to node %s, which cannot request certificates for %s"
                                .formatted(caller.nodeName(), name));
            }
            return name;
        }
        String password = exchange.requestHeaders().first("k3s-Node-Password").orElse("");
        if (password.isEmpty()) {
            throw new RequestRejected(400, "the header k3s-Node-Password is missing");
        }
        if (!passwords.admits(name, password)) {
            throw new RequestRejected(
                    403,
                    "node password rejected: another host has joined as %s. Give this host a unique name "
                                    .formatted(name)
                            + "(--node-name or --with-node-id), or delete the Node %s if the other host no longer exists"
                                    .formatted(name));
        }
        return name;
    }

    private static void answer(Exchange exchange, CertificateAuthority authority, LeafProfile profile)
            throws IOException {
        byte[] request = exchange.method().equals("POST") ? exchange.body().readAllBytes() : new byte[0];
        if (request.length == 0) {
            Identity made = authority.issue(profile);
            Replies.text(exchange, Pem.encode(made.chain()) + Pem.encode(made.key()));
            return;
        }
        try {
            Replies.text(
                    exchange,
                    Pem.encode(authority.certify(
                            profile, CertificateRequest.parse(request).key())));
        } catch (PkiException e) {
            throw new RequestRejected(400, String.valueOf(e.getMessage()));
        }
    }
}
