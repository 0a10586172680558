package io.kvorum.apiserver.authn.external;

import io.kvorum.pki.token.SigningAlgorithm;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * An OpenID Connect provider whose tokens name users.
 *
 * @param url as its tokens have it in {@code iss}
 * @param discovery where it describes itself, and says where its keys are
 * @param authorities by which it is known over TLS; none for those that this JVM trusts
 * @param audiences of which a token must name one
 * @param algorithms with which its tokens may be signed
 */
public record OpenIdIssuer(
        String url,
        URI discovery,
        List<X509Certificate> authorities,
        List<String> audiences,
        Set<SigningAlgorithm> algorithms,
        UserMapping users) {
    private static final String WELL_KNOWN = "/.well-known/openid-configuration";

    public OpenIdIssuer {
        authorities = List.copyOf(authorities);
        audiences = List.copyOf(audiences);
        algorithms = Collections.unmodifiableSet(EnumSet.copyOf(algorithms));
    }

    /** Where an issuer describes itself unless it is said otherwise. */
    public static URI discovery(String url) {
        return URI.create((url.endsWith("/") ? url.substring(0, url.length() - 1) : url) + WELL_KNOWN);
    }
}
