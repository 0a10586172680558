package io.kvorum.apiserver.authn.external;

import io.kvorum.pki.token.SigningAlgorithm;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Settings of an OpenID Connect provider.
 *
 * @param url the {@code iss} claim of its tokens
 * @param discovery URL of its discovery document
 * @param authorities CAs that verify its TLS certificate; empty for the JVM's
 * @param audiences a token must name one of them
 * @param algorithms the accepted signing algorithms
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

    /** Returns the issuer's default discovery URL. */
    public static URI discovery(String url) {
        return URI.create((url.endsWith("/") ? url.substring(0, url.length() - 1) : url) + WELL_KNOWN);
    }
}
