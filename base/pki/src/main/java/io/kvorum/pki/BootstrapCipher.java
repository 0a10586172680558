package io.kvorum.pki;

import io.kvorum.model.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts the cluster's bootstrap data in the store with the server token. It uses K3s's format, so that K3s and Kvorum can restore
 * each other's snapshots: {@code <salt>:<base64 of nonce and AES-256-GCM>}. Thread-safe.
 */
public final class BootstrapCipher {
    private static final int ROUNDS = 4096;
    private static final int KEY_BITS = 256;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    private BootstrapCipher() {}

    /** Returns the key in the store: {@code /bootstrap/} and 12 hex digits of the password's SHA-256. */
    public static String storageKey(String password) {
        return "/bootstrap/" + Sha256.hex(password).substring(0, 12);
    }

    public static String encrypt(String password, byte[] data) {
        var random = new SecureRandom();
        byte[] saltBytes = new byte[8];
        random.nextBytes(saltBytes);
        String salt = HexFormat.of().formatHex(saltBytes);
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(Cipher.ENCRYPT_MODE, key(password, salt), new GCMParameterSpec(TAG_BITS, nonce));
            byte[] hidden = cipher.doFinal(data);
            byte[] whole = ByteBuffer.allocate(nonce.length + hidden.length)
                    .put(nonce)
                    .put(hidden)
                    .array();
            return salt + ":" + Base64.getEncoder().encodeToString(whole);
        } catch (GeneralSecurityException e) {
            throw new PkiException("cannot encrypt the bootstrap data", e);
        }
    }

    /** Returns empty if the password is wrong or the text is not in this format. */
    public static Optional<byte[]> decrypt(String password, String text) {
        int colon = text.indexOf(':');
        if (colon < 0) {
            return Optional.empty();
        }
        try {
            byte[] whole = Base64.getDecoder().decode(text.substring(colon + 1).strip());
            if (whole.length < NONCE_BYTES) {
                return Optional.empty();
            }
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    key(password, text.substring(0, colon)),
                    new GCMParameterSpec(TAG_BITS, whole, 0, NONCE_BYTES));
            return Optional.of(cipher.doFinal(whole, NONCE_BYTES, whole.length - NONCE_BYTES));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static SecretKey key(String password, String salt) throws GeneralSecurityException {
        var spec = new PBEKeySpec(password.toCharArray(), salt.getBytes(StandardCharsets.UTF_8), ROUNDS, KEY_BITS);
        byte[] key = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA1")
                .generateSecret(spec)
                .getEncoded();
        return new SecretKeySpec(key, "AES");
    }
}
