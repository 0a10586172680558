package io.kvorum.membership.node;

import io.kvorum.pki.ReloadableKeyManager;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The credentials of a joined node: three client identities, its serving identity, and the CAs it trusts. The key managers pick up
 * renewed certificates automatically.
 */
public record NodeCredentials(
        ReloadableKeyManager kubelet,
        ReloadableKeyManager kubeProxy,
        ReloadableKeyManager controller,
        ReloadableKeyManager kubeletServing,
        List<X509Certificate> serverAuthorities,
        List<X509Certificate> clientAuthorities) {
    public NodeCredentials {
        serverAuthorities = List.copyOf(serverAuthorities);
        clientAuthorities = List.copyOf(clientAuthorities);
    }
}
