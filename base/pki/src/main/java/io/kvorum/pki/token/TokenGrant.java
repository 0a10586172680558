package io.kvorum.pki.token;

import io.kvorum.pki.token.TokenClaims.ObjectIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The claims requested for a new token.
 *
 * @param pod the bound pod, whose deletion invalidates the token
 * @param node the pod's node, or the bound node
 * @param secret the bound Secret, whose deletion invalidates the token
 * @param warnAfter the time after issuance from which using the token causes a warning
 */
public record TokenGrant(
        String namespace,
        ObjectIdentity serviceAccount,
        Optional<ObjectIdentity> pod,
        Optional<ObjectIdentity> node,
        Optional<ObjectIdentity> secret,
        List<String> audiences,
        Duration lifetime,
        Optional<Duration> warnAfter) {
    public TokenGrant {
        audiences = List.copyOf(audiences);
        if (!lifetime.isPositive()) {
            throw new IllegalArgumentException("a token's lifetime must be positive, got " + lifetime);
        }
    }
}
