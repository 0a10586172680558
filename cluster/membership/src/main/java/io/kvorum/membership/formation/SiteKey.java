package io.kvorum.membership.formation;

import io.kvorum.model.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** Authenticates the messages of one site's hosts without revealing its token. Immutable. */
public final class SiteKey {
    /** Serves {@link #proofOf} the cluster's CA to anybody. */
    public static final String PROOF_PATH = "/v1-k3s/token-proof";

    private static final int MIN_CHARS = 32;
    private static final int MIN_DISTINCT_CHARS = 8;
    private static final int ROUNDS = 20_000;

    private final String key;

    /** Takes a moment, which slows down the guessing of tokens. */
    public SiteKey(String password) {
        try {
            var spec = new PBEKeySpec(password.toCharArray(), Sha256.of("kvorum-site-1"), ROUNDS, 256);
            key = HexFormat.of()
                    .formatHex(SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                            .generateSecret(spec)
                            .getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support PBKDF2", e);
        }
    }

    /** Anybody on the segment can test guesses against a message, so only a long token may sign one. */
    public static boolean isStrong(String password) {
        return password.length() >= MIN_CHARS && password.chars().distinct().count() >= MIN_DISTINCT_CHARS;
    }

    /** Only the holder of the CA's key can serve TLS with it, so a copy of the proof is of no use to another host. */
    public String proofOf(String caHash) {
        return sign("ca " + caHash);
    }

    public boolean proves(String caHash, String proof) {
        return verifies("ca " + caHash, proof);
    }

    String sign(String text) {
        return Sha256.hmacHex(key, text);
    }

    boolean verifies(String text, String signature) {
        return MessageDigest.isEqual(
                sign(text).getBytes(StandardCharsets.UTF_8), signature.getBytes(StandardCharsets.UTF_8));
    }
}
