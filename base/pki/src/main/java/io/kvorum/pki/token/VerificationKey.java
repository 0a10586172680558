package io.kvorum.pki.token;

import io.kvorum.model.Sha256;
import java.math.BigInteger;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Base64;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A public key with its key ID, derived as upstream does so that the tokens of a migrated cluster remain valid. Thread-safe. */
record VerificationKey(PublicKey key, String id, SigningAlgorithm algorithm) {
    private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();
    private static final int P256_BYTES = 32;

    static VerificationKey of(PublicKey key) {
        return new VerificationKey(key, BASE64.encodeToString(Sha256.of(key.getEncoded())), SigningAlgorithm.of(key));
    }

    boolean verifies(SignedToken token) {
        return algorithm.name().equals(token.algorithm())
                && (token.keyId().isEmpty() || id.equals(token.keyId()))
                && algorithm.verify(key, token.signedBytes(), token.signature());
    }

    ObjectNode jwk() {
        ObjectNode jwk = JsonNodeFactory.instance.objectNode();
        jwk.put("use", "sig");
        switch (key) {
            case RSAPublicKey rsa ->
                jwk.put("kty", "RSA")
                        .put("kid", id)
                        .put("alg", algorithm.name())
                        .put("n", unsigned(rsa.getModulus(), 0))
                        .put("e", unsigned(rsa.getPublicExponent(), 0));
            case ECPublicKey ec ->
                jwk.put("kty", "EC")
                        .put("kid", id)
                        .put("crv", "P-256")
                        .put("alg", algorithm.name())
                        .put("x", unsigned(ec.getW().getAffineX(), P256_BYTES))
                        .put("y", unsigned(ec.getW().getAffineY(), P256_BYTES));
            default -> throw new IllegalStateException("unsupported key type");
        }
        return jwk;
    }

    private static String unsigned(BigInteger value, int minBytes) {
        byte[] bytes = value.toByteArray();
        int skip = bytes.length > 1 && bytes[0] == 0 ? 1 : 0;
        int length = bytes.length - skip;
        byte[] padded = new byte[Math.max(minBytes, length)];
        System.arraycopy(bytes, skip, padded, padded.length - length, length);
        return BASE64.encodeToString(padded);
    }
}
