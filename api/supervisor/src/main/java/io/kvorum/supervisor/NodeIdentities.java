package io.kvorum.supervisor;

import io.kvorum.http.Exchange;
import io.kvorum.pki.LeafProfile;
import io.kvorum.pki.revocation.NodeBinding;
import io.kvorum.pki.revocation.RevokedNodes;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Verifies which node requests a certificate, and binds the certificate to it so that it can be revoked. Thread-safe. */
public final class NodeIdentities {
    public static final Pattern NODE_NAME = Pattern.compile("[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?");

    public static final String PASSWORD_HEADER = "k3s-Node-Password";

    /** Responds with 410 to a node whose client certificate is revoked, and with 200 to any other node. */
    public static final String VALIDITY_PATH = "/v1-k3s/certificate-validity";
    /** The route with which an agent that has a valid certificate stores its password again. */
    public static final String PASSWORD_PATH = "/v1-k3s/node-password";

    private static final String NAME_HEADER = "k3s-Node-Name";

    private final NodePasswords passwords;
    private final JoinTokens tokens;
    private final RevokedNodes revoked;
    private final NameHolders holders;

    NodeIdentities(SupervisorParts parts) {
        this.passwords = new NodePasswords(parts.cluster());
        this.tokens = parts.tokens();
        this.revoked = parts.revoked();
        this.holders = parts.holders();
    }

    /** An agent that may have unbound shared certificates gets an unbound kubelet certificate, by which the servers recognize it. */
    LeafProfile kubelet(Exchange exchange) throws IOException {
        NodeBinding binding = verify(exchange);
        boolean isBound = !binding.generation().isEmpty()
                || exchange.requestHeaders().first(NodeBinding.HEADER).isPresent();
        return isBound
                ? LeafProfile.kubelet(binding)
                : LeafProfile.client("system:node:" + binding.node(), "system:nodes");
    }

    /**
     * Requires more than a valid certificate does: the password that is stored for the name, which the deletion of the Node removes.
     *
     * @param expired verified, except for its dates
     */
    LeafProfile returningKubelet(X509Certificate expired, Exchange exchange) throws IOException {
        String name = Authentication.byCertificate(expired)
                .map(SupervisorCaller::nodeName)
                .filter(node -> !revoked.rejectsCertificate(node, expired))
                .orElseThrow(
                        () -> new RequestRejected(401, "the expired certificate is not a node's, or has been revoked"));
        NodeBinding binding = binding(name);
        if (!passwords.isStored(
                name, exchange.requestHeaders().first(PASSWORD_HEADER).orElse(""))) {
            throw new RequestRejected(403, "the Node %s was deleted, or another host has its name".formatted(name));
        }
        return LeafProfile.kubelet(binding);
    }

    /** Returns the profile for a user that all agents share. K3s agents request it without a node name. */
    LeafProfile shared(String user, Exchange exchange) throws IOException {
        Optional<NodeBinding> binding =
                exchange.requestHeaders().first(NAME_HEADER).isPresent()
                        ? Optional.of(verify(exchange))
                        : certifiedNode(exchange).map(this::binding);
        return new LeafProfile(
                user, List.of(), binding.map(NodeBinding::uri).stream().toList(), Set.of(LeafProfile.Usage.CLIENT));
    }

    /** @throws RequestRejected unless the authenticated caller has the certificate or the password of the node that it names */
    NodeBinding verify(Exchange exchange) throws IOException {
        String name = exchange.requestHeaders().first(NAME_HEADER).orElse("");
        if (!NODE_NAME.matcher(name).matches()) {
            throw new RequestRejected(
                    400, "the header k3s-Node-Name must contain the node name, not \"%s\"".formatted(name));
        }
        NodeBinding binding = binding(name);
        Optional<String> certified = certifiedNode(exchange);
        if (certified.equals(Optional.of(name))) {
            return binding;
        }
        String token = Authentication.tokenName(exchange, tokens);
        if (certified.isPresent() && token.isEmpty()) {
            throw new RequestRejected(
                    403,
                    "the certificate belongs to node %s, which cannot request certificates for %s"
                            .formatted(certified.get(), name));
        }
        String password = exchange.requestHeaders().first(PASSWORD_HEADER).orElse("");
        if (password.isEmpty()) {
            throw new RequestRejected(400, "the header k3s-Node-Password is missing");
        }
        if (!passwords.admits(name, password, token, holders)) {
            throw new RequestRejected(
                    403,
                    ("node password rejected: another host has joined as %1$s. Give this host a unique name "
                                    + "(--node-name or --with-node-id). If the other host no longer exists, delete the Node %1$s, "
                                    + "or if there is none, the Secret %1$s.node-password.k3s in kube-system")
                            .formatted(name));
        }
        return binding(name); // A new holder has started a new generation.
    }

    /** Checks the revocations again, because the name may have a new generation since the request arrived. */
    private Optional<String> certifiedNode(Exchange exchange) {
        Optional<String> node = Authentication.byCertificate(exchange).map(SupervisorCaller::nodeName);
        if (node.isPresent()
                && revoked.rejectsCertificate(
                        node.get(), exchange.peerCertificates().getFirst())) {
            throw new RequestRejected(401, "the client certificate has been revoked");
        }
        return node;
    }

    private NodeBinding binding(String node) {
        return revoked.currentBinding(node)
                .orElseThrow(() -> new RequestRejected(
                        403,
                        "the node name is revoked; choose another one, or run `k3s node allow %s` on a server"
                                .formatted(node)));
    }
}
