package io.kvorum.pki.token;

import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** The JSON Web Key Set (RFC 7517) of a token issuer. Immutable. */
public final class JsonWebKeys {
    /** @param id empty when it has none */
    private record PublishedKey(String id, PublicKey key) {}

    private final List<PublishedKey> keys;

    private JsonWebKeys(List<PublishedKey> keys) {
        this.keys = List.copyOf(keys);
    }

    /** @param set the JWKS document; keys of other types, or for encryption, are ignored */
    public static JsonWebKeys read(JsonNode set) {
        List<PublishedKey> keys = new ArrayList<>();
        for (JsonNode each : set.path("keys")) {
            if (!each.path("use").asString("").equals("enc")) {
                key(each)
                        .ifPresent(key ->
                                keys.add(new PublishedKey(each.path("kid").asString(""), key)));
            }
        }
        return new JsonWebKeys(keys);
    }

    public boolean isEmpty() {
        return keys.isEmpty();
    }

    /** @param allowed algorithms; a token that uses another one is rejected */
    public boolean verify(SignedToken token, Set<SigningAlgorithm> allowed) {
        return allowed.stream()
                .filter(each -> each.name().equals(token.algorithm()))
                .anyMatch(algorithm -> keys.stream()
                        .filter(each -> token.keyId().isEmpty() || each.id().equals(token.keyId()))
                        .filter(each -> algorithm.fits(each.key()))
                        .anyMatch(each -> algorithm.verify(each.key(), token.signedBytes(), token.signature())));
    }

    private static Optional<PublicKey> key(JsonNode key) {
        try {
            return switch (key.path("kty").asString("")) {
                case "RSA" ->
                    Optional.of(KeyFactory.getInstance("RSA")
                            .generatePublic(new RSAPublicKeySpec(number(key, "n"), number(key, "e"))));
                case "EC" ->
                    Optional.of(KeyFactory.getInstance("EC")
                            .generatePublic(new ECPublicKeySpec(
                                    new ECPoint(number(key, "x"), number(key, "y")),
                                    curve(key.path("crv").asString("")))));
                default -> Optional.empty();
            };
        } catch (GeneralSecurityException | IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }

    private static BigInteger number(JsonNode key, String field) {
        return new BigInteger(1, Base64.getUrlDecoder().decode(key.path(field).asString("")));
    }

    private static ECParameterSpec curve(String name) throws GeneralSecurityException {
        String jcaName = switch (name) {
            case "P-256" -> "secp256r1";
            case "P-384" -> "secp384r1";
            case "P-521" -> "secp521r1";
            default -> throw new IllegalArgumentException("not an RFC 7518 curve: " + name);
        };
        AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
        parameters.init(new ECGenParameterSpec(jcaName));
        return parameters.getParameterSpec(ECParameterSpec.class);
    }
}
