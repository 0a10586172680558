package io.kvorum.pki;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.spec.MGF1ParameterSpec;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.KEM;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.OAEPParameterSpec;
import javax.crypto.spec.PSource;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.generators.SCrypt;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Encrypts a secret for untrusted storage with AES-256-GCM. The key is derived from a passphrase with scrypt, or
 * encapsulated for a public key (RSA-OAEP, or else the DHKEM of RFC 9180). The result is one JSON document, whose head
 * is authenticated with the content:
 *
 * <pre>
 *  {"head": {"by": "scrypt", "salt": ..., "cost": 16, "nonce": ...}, "content": ...}
 *  {"head": {"by": "RSA" | "DHKEM", "key": ..., "nonce": ...}, "content": ...}
 * </pre>
 *
 * Stateless.
 */
public final class EncryptedEnvelope {
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final int KEY_BYTES = 32;
    private static final int SALT_BYTES = 16;
    /** The scrypt cost, which needs 64 MiB and about a quarter of a second: acceptable for rare use, but expensive for brute force. */
    private static final int COST_BITS = 16;

    /** Prevents an untrusted envelope from exhausting memory. */
    private static final int MAX_COST_BITS = 20;

    private static final int BLOCK = 8;
    private static final OAEPParameterSpec OAEP =
            new OAEPParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, PSource.PSpecified.DEFAULT);

    private EncryptedEnvelope() {}

    /** @throws PkiException if the key cannot be used for encryption, for example because its type is unsupported */
    public static String close(byte[] content, EnvelopeKey seal) {
        ObjectNode head = JsonMapper.shared().createObjectNode();
        try {
            SecretKey key = switch (seal) {
                case EnvelopeKey.Passphrase passphrase -> fresh(passphrase, head);
                case EnvelopeKey.Recipient recipient -> handed(recipient, head);
                case EnvelopeKey.Holder _ ->
                    throw new PkiException("encryption requires the public key, not the private key");
            };
            byte[] nonce = random(NONCE_BYTES);
            put(head, "nonce", nonce);
            ObjectNode envelope = JsonMapper.shared().createObjectNode();
            envelope.set("head", head);
            put(envelope, "content", crypt(Cipher.ENCRYPT_MODE, key, head, nonce, content));
            return envelope.toString();
        } catch (GeneralSecurityException e) {
            throw new PkiException("cannot encrypt the secret: " + e.getMessage(), e);
        }
    }

    private static SecretKey fresh(EnvelopeKey.Passphrase passphrase, ObjectNode head) {
        byte[] salt = random(SALT_BYTES);
        put(head.put("by", "scrypt"), "salt", salt);
        head.put("cost", COST_BITS);
        return stretched(passphrase, salt, COST_BITS);
    }

    private static SecretKey stretched(EnvelopeKey.Passphrase passphrase, byte[] salt, int costBits) {
        byte[] words = passphrase.words().getBytes(StandardCharsets.UTF_8);
        return new SecretKeySpec(SCrypt.generate(words, salt, 1 << costBits, BLOCK, 1, KEY_BYTES), "AES");
    }

    private static SecretKey handed(EnvelopeKey.Recipient recipient, ObjectNode head) throws GeneralSecurityException {
        if (recipient.key().getAlgorithm().equals("RSA")) {
            var key = new SecretKeySpec(random(KEY_BYTES), "AES");
            Cipher cipher = Cipher.getInstance("RSA/ECB/OAEPPadding");
            cipher.init(Cipher.WRAP_MODE, recipient.key(), OAEP);
            put(head.put("by", "RSA"), "key", cipher.wrap(key));
            return key;
        }
        KEM.Encapsulated handed =
                KEM.getInstance("DHKEM").newEncapsulator(recipient.key()).encapsulate(0, KEY_BYTES, "AES");
        put(head.put("by", "DHKEM"), "key", handed.encapsulation());
        return handed.key();
    }

    /**
     * @return empty if the key is wrong or the data was modified
     * @throws PkiException if the data is not an envelope or was encrypted with another type of key
     */
    public static Optional<byte[]> open(String envelope, EnvelopeKey seal) {
        try {
            JsonNode document = JsonMapper.shared().readTree(envelope);
            if (!(document.path("head") instanceof ObjectNode head)) {
                throw new PkiException("the data is not an encrypted envelope");
            }
            Optional<SecretKey> key = key(head, seal);
            return key.isEmpty()
                    ? Optional.empty()
                    : Optional.of(crypt(
                            Cipher.DECRYPT_MODE, key.get(), head, bytes(head, "nonce"), bytes(document, "content")));
        } catch (JacksonException | IllegalArgumentException e) {
            throw new PkiException("the data is not an encrypted envelope", e);
        } catch (GeneralSecurityException e) {
            return Optional.empty();
        }
    }

    private static Optional<SecretKey> key(ObjectNode head, EnvelopeKey seal) throws GeneralSecurityException {
        String by = head.path("by").asString("");
        return switch (seal) {
            case EnvelopeKey.Passphrase passphrase
            when by.equals("scrypt") -> {
                int cost = head.path("cost").asInt(0);
                yield cost < 1 || cost > MAX_COST_BITS
                        ? Optional.empty()
                        : Optional.of(stretched(passphrase, bytes(head, "salt"), cost));
            }
            case EnvelopeKey.Holder holder
            when by.equals("RSA") -> {
                Cipher cipher = Cipher.getInstance("RSA/ECB/OAEPPadding");
                cipher.init(Cipher.UNWRAP_MODE, holder.key(), OAEP);
                yield Optional.of((SecretKey) cipher.unwrap(bytes(head, "key"), "AES", Cipher.SECRET_KEY));
            }
            case EnvelopeKey.Holder holder
            when by.equals("DHKEM") ->
                Optional.of(KEM.getInstance("DHKEM")
                        .newDecapsulator(holder.key())
                        .decapsulate(bytes(head, "key"), 0, KEY_BYTES, "AES"));
            case EnvelopeKey.Passphrase _, EnvelopeKey.Holder _, EnvelopeKey.Recipient _ ->
                throw new PkiException(
                        by.equals("scrypt")
                                ? "it is encrypted with a passphrase"
                                : "it is encrypted with a public key (%s) and requires the private key".formatted(by));
        };
    }

    private static byte[] crypt(int mode, SecretKey key, ObjectNode head, byte[] nonce, byte[] content)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce));
        cipher.updateAAD(head.toString().getBytes(StandardCharsets.UTF_8));
        return cipher.doFinal(content);
    }

    private static byte[] random(int bytes) {
        byte[] random = new byte[bytes];
        new SecureRandom().nextBytes(random);
        return random;
    }

    private static void put(ObjectNode document, String field, byte[] bytes) {
        document.put(field, Base64.getEncoder().encodeToString(bytes));
    }

    private static byte[] bytes(JsonNode document, String field) {
        return Base64.getDecoder().decode(document.path(field).asString(""));
    }
}
