package io.kvorum.apiserver.authn;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.pki.token.ServiceAccountTokens;
import io.kvorum.pki.token.TokenClaims;
import io.kvorum.pki.token.TokenClaims.ObjectIdentity;
import io.kvorum.pki.token.TokenVerification.Foreign;
import io.kvorum.pki.token.TokenVerification.Invalid;
import io.kvorum.pki.token.TokenVerification.Valid;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import tools.jackson.databind.node.ObjectNode;

/** Authenticates service account tokens whose bound objects still exist. Thread-safe. */
public final class ServiceAccountAuthenticator implements TokenAuthenticator {
    private static final String EXTRA = "authentication.kubernetes.io/";
    private static final String INVALID_SINCE = "kubernetes.io/legacy-token-invalid-since";
    /**
     * The time for which a token stays valid after the deletion of its bound object, because a terminating pod may still make its last
     * requests.
     */
    private static final Duration LEEWAY = Duration.ofSeconds(60);

    private final ServiceAccountTokens tokens;
    private final ClusterObjects objects;
    private final InstantSource clock;
    private final Consumer<ObjectNode> onSecretUse;

    /** @param onSecretUse receives the Secret that holds a presented token */
    public ServiceAccountAuthenticator(
            ServiceAccountTokens tokens,
            ClusterObjects objects,
            InstantSource clock,
            Consumer<ObjectNode> onSecretUse) {
        this.tokens = tokens;
        this.objects = objects;
        this.clock = clock;
        this.onSecretUse = onSecretUse;
    }

    @Override
    public Optional<TokenResult> check(String token, List<String> audiences) {
        return switch (tokens.verify(token, audiences)) {
            case Foreign foreign -> Optional.empty();
            case Invalid invalid -> Optional.of(new TokenResult.Rejected(invalid.reason()));
            case Valid valid -> Optional.of(bound(valid.claims(), token, audiences));
        };
    }

    private TokenResult bound(TokenClaims claims, String token, List<String> audiences) {
        Optional<String> broken = brokenBond(claims, token);
        if (broken.isPresent()) {
            return new TokenResult.Rejected(broken.get());
        }
        List<String> granted =
                audiences.stream().filter(claims.audiences()::contains).toList();
        return new TokenResult.Known(caller(claims), granted);
    }

    private Optional<String> brokenBond(TokenClaims claims, String token) {
        Optional<String> account =
                missing(KnownResources.SERVICE_ACCOUNTS, claims.namespace(), claims.serviceAccount());
        if (account.isPresent()) {
            return account;
        }
        if (claims.pod().isPresent()) {
            return missing(KnownResources.PODS, claims.namespace(), claims.pod().get());
        }
        if (claims.secret().isPresent()) {
            return missingSecret(claims, token);
        }
        return claims.node().flatMap(node -> missing(KnownResources.NODES, "", node));
    }

    private Optional<String> missingSecret(TokenClaims claims, String token) {
        ObjectIdentity bond = claims.secret().orElseThrow();
        Optional<String> missing = missing(KnownResources.SECRETS, claims.namespace(), bond);
        if (missing.isPresent()) {
            return missing;
        }
        Optional<ObjectNode> holder = objects.find(KnownResources.SECRETS, claims.namespace(), bond.name())
                .filter(secret -> holds(secret, token));
        if (holder.isEmpty()) {
            boolean isLegacy = claims.expiresAt().isEmpty();
            return isLegacy
                    ? Optional.of("the token's Secret " + bond.name() + " contains a different token")
                    : Optional.empty();
        }
        onSecretUse.accept(holder.get());
        return Tree.text(holder.get(), "metadata", "labels", INVALID_SINCE).isEmpty()
                ? Optional.empty()
                : Optional.of("the token's Secret %s has the label %s; remove it to use the token"
                        .formatted(bond.name(), INVALID_SINCE));
    }

    private static boolean holds(ObjectNode secret, String token) {
        byte[] held =
                Base64.getMimeDecoder().decode(secret.path("data").path("token").asString(""));
        return MessageDigest.isEqual(held, token.getBytes(StandardCharsets.UTF_8));
    }

    private Optional<String> missing(GroupVersionResource resource, String namespace, ObjectIdentity wanted) {
        Optional<ObjectNode> found = objects.find(resource, namespace, wanted.name());
        if (found.isEmpty() || isGone(found.get())) {
            return Optional.of("the token is bound to %s %s, which has been deleted"
                    .formatted(resource.resource(), wanted.name()));
        }
        boolean isSame = wanted.uid().isEmpty() || wanted.uid().equals(Fields.uid(found.get()));
        return isSame
                ? Optional.empty()
                : Optional.of("the token is bound to an earlier object of %s %s"
                        .formatted(resource.resource(), wanted.name()));
    }

    private boolean isGone(ObjectNode object) {
        String deletion = object.path("metadata").path("deletionTimestamp").asString("");
        if (deletion.isEmpty()) {
            return false;
        }
        try {
            return clock.instant().isAfter(Instant.parse(deletion).plus(LEEWAY));
        } catch (DateTimeParseException unreadable) {
            return true;
        }
    }

    private static Caller caller(TokenClaims claims) {
        String account = claims.serviceAccount().name();
        Map<String, List<String>> extra = new TreeMap<>();
        if (!claims.id().isEmpty()) {
            extra.put(EXTRA + "credential-id", List.of("JTI=" + claims.id()));
        }
        claims.pod().ifPresent(pod -> put(extra, "pod", pod));
        claims.node().ifPresent(node -> put(extra, "node", node));
        return new Caller(
                "system:serviceaccount:" + claims.namespace() + ":" + account,
                claims.serviceAccount().uid(),
                serviceAccountGroups(claims.namespace()),
                extra);
    }

    private static void put(Map<String, List<String>> extra, String kind, ObjectIdentity identity) {
        extra.put(EXTRA + kind + "-name", List.of(identity.name()));
        extra.put(EXTRA + kind + "-uid", List.of(identity.uid()));
    }

    public static List<String> serviceAccountGroups(String namespace) {
        return List.of("system:serviceaccounts", "system:serviceaccounts:" + namespace);
    }
}
