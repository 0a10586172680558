package io.kvorum.apiserver.authn.external;

import io.kvorum.apiserver.authn.AnonymousAccess;
import io.kvorum.apiserver.authn.AuthenticationConfig;
import io.kvorum.apiserver.authn.TokenAuthenticator;
import io.kvorum.apiserver.settings.Arguments;
import io.kvorum.model.OperatorError;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.token.SigningAlgorithm;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.net.ssl.X509TrustManager;

/** The settings for external authentication from {@code --kube-apiserver-arg}. Immutable. */
public final class AuthenticationArguments {
    private static final String FILE = "authentication-config";
    private static final String ISSUER = "oidc-issuer-url";
    private static final String CLIENT = "oidc-client-id";
    private static final String ANONYMOUS = "anonymous-auth";
    private static final String WEBHOOK = "authentication-token-webhook-config-file";
    /** The value that disables prefixing. */
    private static final String NO_PREFIX = "-";

    private final Optional<Path> file;
    private final List<OpenIdIssuer> issuers;
    private final Optional<TokenWebhook.Settings> webhook;
    private final boolean hasBootstrapTokens;
    private final AnonymousAccess anonymous;
    private final boolean extendsTokens;

    /** @throws OperatorError if the arguments or a file that they name are invalid */
    public AuthenticationArguments(Arguments arguments) {
        this.file = arguments.text(FILE).map(Path::of);
        Optional<AuthenticationFile> content = file.map(AuthenticationFile::read);
        boolean hasFlags = arguments.names().anyMatch(name -> name.startsWith("oidc-"));
        if (file.isPresent() && hasFlags) {
            throw new OperatorError(
                    "--kube-apiserver-arg: %s and oidc-* are mutually exclusive; move all settings to the file"
                            .formatted(FILE));
        }
        this.issuers = content.map(AuthenticationFile::issuers)
                .orElseGet(() -> hasFlags ? List.of(issuer(arguments)) : List.of());
        this.anonymous = anonymous(arguments, content.flatMap(AuthenticationFile::anonymous));
        this.hasBootstrapTokens = arguments.isOn("enable-bootstrap-token-auth", true);
        this.extendsTokens = arguments.isOn("service-account-extend-token-expiration", true);
        this.webhook = arguments
                .text(WEBHOOK)
                .map(path -> new TokenWebhook.Settings(
                        WebhookKubeconfig.read(Path.of(path)),
                        arguments.oneOf("authentication-token-webhook-version", "v1beta1", "v1"),
                        arguments.duration("authentication-token-webhook-cache-ttl", Duration.ofMinutes(2))));
    }

    private static AnonymousAccess anonymous(Arguments arguments, Optional<AnonymousAccess> inFile) {
        if (inFile.isPresent() && arguments.text(ANONYMOUS).isPresent()) {
            throw new OperatorError("--kube-apiserver-arg: %s cannot be set when the file of %s has the field anonymous"
                    .formatted(ANONYMOUS, FILE));
        }
        return inFile.orElseGet(
                () -> arguments.isOn(ANONYMOUS, false) ? new AnonymousAccess.Everywhere() : AnonymousAccess.none());
    }

    private static OpenIdIssuer issuer(Arguments arguments) {
        String url = arguments.text(ISSUER).orElse("");
        String client = arguments.text(CLIENT).orElse("");
        if (url.isEmpty() || client.isEmpty()) {
            throw new OperatorError("--kube-apiserver-arg: %s and %s must be specified together when any oidc-* flag is"
                    .formatted(ISSUER, CLIENT));
        }
        return new OpenIdIssuer(
                url,
                discovery(url),
                arguments
                        .text("oidc-ca-file")
                        .map(AuthenticationArguments::authorities)
                        .orElse(List.of()),
                List.of(client),
                algorithms(arguments.text("oidc-signing-algs").orElse("RS256")),
                new UserMapping(
                        username(arguments, url),
                        arguments
                                .text("oidc-groups-claim")
                                .<ClaimValue>map(claim -> new ClaimValue.OfClaim(
                                        claim,
                                        arguments.text("oidc-groups-prefix").orElse("")))
                                .orElseGet(ClaimValue.None::new),
                        new ClaimValue.None(),
                        Collections.emptySortedMap(),
                        requiredClaims(arguments.texts("oidc-required-claim")),
                        List.of(),
                        List.of()));
    }

    private static URI discovery(String url) {
        try {
            URI discovery = OpenIdIssuer.discovery(url);
            if ("https".equals(discovery.getScheme()) && discovery.getHost() != null) {
                return discovery;
            }
        } catch (IllegalArgumentException e) {
            // Rejected like any other invalid URL.
        }
        throw new OperatorError("--kube-apiserver-arg %s must be an https URL, not \"%s\"".formatted(ISSUER, url));
    }

    private static List<X509Certificate> authorities(String file) {
        try {
            List<X509Certificate> found = Pem.certificatesIn(Files.readString(Path.of(file)));
            if (!found.isEmpty()) {
                return found;
            }
        } catch (IOException | PkiException e) {
            throw new OperatorError("--kube-apiserver-arg oidc-ca-file: %s cannot be read: %s".formatted(file, e), e);
        }
        throw new OperatorError("--kube-apiserver-arg oidc-ca-file: %s contains no certificate".formatted(file));
    }

    private static Set<SigningAlgorithm> algorithms(String names) {
        Set<SigningAlgorithm> algorithms = EnumSet.noneOf(SigningAlgorithm.class);
        for (String name : names.split(",")) {
            algorithms.add(Arrays.stream(SigningAlgorithm.values())
                    .filter(each -> each.name().equals(name.strip()))
                    .findFirst()
                    .orElseThrow(() -> new OperatorError(
                            "--kube-apiserver-arg oidc-signing-algs must be a subset of %s, not \"%s\""
                                    .formatted(List.of(SigningAlgorithm.values()), name))));
        }
        return algorithms;
    }

    /** Returns the mapping of the user name. By default, names that are unique only per issuer are prefixed with the issuer's URL. */
    private static ClaimValue username(Arguments arguments, String url) {
        String claim = arguments.text("oidc-username-claim").orElse("sub");
        String prefix = arguments.text("oidc-username-prefix").orElse(claim.equals("email") ? "" : url + "#");
        return new ClaimValue.OfClaim(claim, prefix.equals(NO_PREFIX) ? "" : prefix);
    }

    private static SortedMap<String, String> requiredClaims(List<String> claims) {
        SortedMap<String, String> required = new TreeMap<>();
        for (String claim : claims) {
            int equals = claim.indexOf('=');
            if (equals < 1) {
                throw new OperatorError(
                        "--kube-apiserver-arg oidc-required-claim must be claim=value, not \"%s\"".formatted(claim));
            }
            required.put(claim.substring(0, equals), claim.substring(equals + 1));
        }
        return required;
    }

    /** Starts fetching the issuers' keys. */
    public AuthenticationConfig config(X509TrustManager clientTrust, List<String> apiAudiences, InstantSource clock) {
        List<TokenAuthenticator> others = new ArrayList<>();
        if (file.isPresent()) {
            others.add(ConfigFileAuthenticator.follow(file.get(), issuers, clock));
        } else {
            issuers.forEach(each -> others.add(OidcAuthenticator.of(each, clock)));
        }
        webhook.ifPresent(each -> others.add(new TokenWebhook(each, clock)));
        return new AuthenticationConfig(
                clientTrust,
                new AuthenticationConfig.ServiceAccounts(apiAudiences, extendsTokens),
                anonymous,
                hasBootstrapTokens,
                others);
    }
}
