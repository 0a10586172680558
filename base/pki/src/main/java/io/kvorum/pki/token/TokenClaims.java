package io.kvorum.pki.token;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The claims of a service account token.
 *
 * @param id the unique {@code jti} claim; empty in a legacy token
 * @param audiences empty in a legacy token
 * @param warnAfter use after this time indicates a pod that does not reload its token
 * @param expiresAt empty in a legacy token, which is valid as long as its Secret exists
 */
public record TokenClaims(
        String id,
        String namespace,
        ObjectIdentity serviceAccount,
        Optional<ObjectIdentity> pod,
        Optional<ObjectIdentity> node,
        Optional<ObjectIdentity> secret,
        List<String> audiences,
        Optional<Instant> expiresAt,
        Optional<Instant> warnAfter) {
    public TokenClaims {
        audiences = List.copyOf(audiences);
    }

    /** An object's name and the UID that distinguishes it from later objects with that name. The UID may be empty. */
    public record ObjectIdentity(String name, String uid) {}
}
