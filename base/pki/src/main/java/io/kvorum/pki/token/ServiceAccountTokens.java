package io.kvorum.pki.token;

import io.kvorum.pki.token.TokenVerification.Foreign;
import io.kvorum.pki.token.TokenVerification.Invalid;
import io.kvorum.pki.token.TokenVerification.Valid;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Signs and verifies service account tokens, and publishes the verification keys. Thread-safe. */
public final class ServiceAccountTokens {
    /** The allowed clock skew between servers. */
    private static final Duration LEEWAY = Duration.ofMinutes(1);

    private static final JsonMapper JSON = JsonMapper.shared();
    private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();

    private final KeyPair signer;
    private final List<VerificationKey> keys;
    private final String issuer;
    private final InstantSource clock;
    private final Supplier<String> ids;
    private final TokenOverrides overrides;

    /**
     * @param signer RSA or EC P-256, with which new tokens are signed
     * @param alsoAccepted previous signing keys, whose tokens are still accepted
     * @param issuer such as {@code https://kubernetes.default.svc.cluster.local}
     * @param ids generates each token's unique ID, such as a random UUID
     */
    public ServiceAccountTokens(
            KeyPair signer, List<PublicKey> alsoAccepted, String issuer, InstantSource clock, Supplier<String> ids) {
        this.signer = signer;
        this.keys = new ArrayList<>();
        keys.add(VerificationKey.of(signer.getPublic()));
        alsoAccepted.forEach(key -> keys.add(VerificationKey.of(key)));
        this.issuer = issuer;
        this.clock = clock;
        this.ids = ids;
        this.overrides = TokenOverrides.NONE;
    }

    private ServiceAccountTokens(ServiceAccountTokens defaults, TokenOverrides overrides) {
        this.signer = defaults.signer;
        Map<String, VerificationKey> byId = new LinkedHashMap<>();
        Stream.concat(overrides.signer().map(KeyPair::getPublic).stream(), overrides.keys().stream())
                .map(VerificationKey::of)
                .forEach(key -> byId.put(key.id(), key));
        defaults.keys.forEach(key -> byId.put(key.id(), key));
        this.keys = List.copyOf(byId.values());
        this.issuer = defaults.issuer;
        this.clock = defaults.clock;
        this.ids = defaults.ids;
        this.overrides = overrides;
    }

    /** Applies an operator's settings. Tokens with the default issuer, audiences and key stay valid, because pods and Secrets hold them. */
    public ServiceAccountTokens with(TokenOverrides overrides) {
        return overrides.equals(TokenOverrides.NONE) ? this : new ServiceAccountTokens(this, overrides);
    }

    /** Returns the audiences of a token for the API server. */
    public List<String> apiAudiences() {
        return overrides.audiences().isEmpty() ? defaultAudiences() : overrides.audiences();
    }

    private List<String> defaultAudiences() {
        return List.of(issuer, "k3s");
    }

    private String configuredIssuer() {
        return overrides.issuers().isEmpty() ? issuer : overrides.issuers().getFirst();
    }

    public Issued issue(TokenGrant grant) {
        String id = ids.get();
        Instant now = Instant.ofEpochSecond(clock.instant().getEpochSecond());
        Instant expiresAt = now.plus(grant.lifetime());
        ObjectNode payload = ClaimsJson.payload(grant, configuredIssuer(), id, now);
        return new Issued(sign(payload, overrides.signer().orElse(signer)), id, expiresAt);
    }

    /** @param audiences the accepted audiences; the token must contain at least one */
    public TokenVerification verify(String token, List<String> audiences) {
        return SignedToken.parse(token).map(signed -> verify(signed, audiences)).orElseGet(Foreign::new);
    }

    private TokenVerification verify(SignedToken token, List<String> audiences) {
        JsonNode payload = token.claims();
        boolean isLegacy = ClaimsJson.isLegacy(payload);
        String named = payload.path("iss").asString("");
        if (!isLegacy && !named.equals(issuer) && !overrides.issuers().contains(named)) {
            return new Foreign();
        }
        if (keys.stream().noneMatch(key -> key.verifies(token))) {
            return new Invalid("the token is not signed by a key of this cluster");
        }
        Optional<TokenClaims> claims = isLegacy ? ClaimsJson.readLegacy(payload) : ClaimsJson.read(payload);
        if (claims.isEmpty()) {
            return new Invalid("the token names no service account");
        }
        return isLegacy ? new Valid(claims.get()) : inTime(payload, claims.get(), audiences);
    }

    private TokenVerification inTime(JsonNode payload, TokenClaims claims, List<String> audiences) {
        Instant now = clock.instant();
        if (claims.expiresAt().isEmpty() || now.isAfter(claims.expiresAt().get().plus(LEEWAY))) {
            return new Invalid("service account token has expired");
        }
        if (payload.has("nbf")
                && now.plus(LEEWAY)
                        .isBefore(Instant.ofEpochSecond(payload.path("nbf").asLong(Long.MAX_VALUE / 1000)))) {
            return new Invalid("the token is not valid yet; check that the servers' clocks are synchronized");
        }
        boolean isDefaultApiToken = claims.audiences().equals(defaultAudiences())
                && overrides.audiences().stream().anyMatch(audiences::contains);
        if (!isDefaultApiToken && claims.audiences().stream().noneMatch(audiences::contains)) {
            return new Invalid("token audiences %s is invalid for the target audiences %s"
                    .formatted(claims.audiences(), audiences));
        }
        return new Valid(claims);
    }

    /** Returns the JSON Web Key Set served at {@code /openid/v1/jwks}. */
    public ObjectNode keySet() {
        ObjectNode set = JsonNodeFactory.instance.objectNode();
        ArrayNode array = set.putArray("keys");
        keys.forEach(key -> array.add(key.jwk()));
        return set;
    }

    /** Returns the OpenID discovery document served at {@code /.well-known/openid-configuration}. */
    public ObjectNode discovery(String keySetUri) {
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        document.put("issuer", configuredIssuer())
                .put("jwks_uri", overrides.keySetUri().orElse(keySetUri));
        document.putArray("response_types_supported").add("id_token");
        document.putArray("subject_types_supported").add("public");
        ArrayNode algorithms = document.putArray("id_token_signing_alg_values_supported");
        keys.stream().map(key -> key.algorithm().name()).distinct().sorted().forEach(algorithms::add);
        return document;
    }

    private static String sign(ObjectNode payload, KeyPair signer) {
        VerificationKey key = VerificationKey.of(signer.getPublic());
        ObjectNode header = JsonNodeFactory.instance
                .objectNode()
                .put("alg", key.algorithm().name())
                .put("kid", key.id());
        String input = encode(header) + "." + encode(payload);
        byte[] signature = key.algorithm().sign(signer.getPrivate(), input.getBytes(StandardCharsets.US_ASCII));
        return input + "." + ENCODER.encodeToString(signature);
    }

    private static String encode(ObjectNode node) {
        return ENCODER.encodeToString(JSON.writeValueAsBytes(node));
    }

    /** A new token; its text is a secret. */
    public record Issued(String token, String id, Instant expiresAt) {
        @Override
        public String toString() {
            return "Issued[id=" + id + ", expiresAt=" + expiresAt + "]";
        }
    }
}
