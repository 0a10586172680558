package io.kvorum.secretsencryption;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.Operation;
import io.kvorum.pki.BootstrapCipher;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The bootstrap data in the store: the cluster's CAs and keys, encrypted with the server token in K3s's format. An update must start
 * from the stored value, because a server's disk may be out of date. Thread-safe.
 *
 * @param document owned by the caller
 */
public record BootstrapData(Key key, Revision modified, ObjectNode document) {
    private static final String CONFIGURATION = "EncryptionConfig";
    private static final String MARK = "EncryptionHash";

    /** Empty if there is no bootstrap data for this token. */
    public static Optional<BootstrapData> read(Store store, String password, Consistency consistency) {
        Key key = Key.of(BootstrapCipher.storageKey(password));
        return store.range(new Operation.Range(KeyRange.single(key)), consistency).answer().items().stream()
                .findFirst()
                .flatMap(
                        found -> BootstrapCipher.decrypt(password, found.value().utf8())
                                .map(plain -> new BootstrapData(key, found.modified(), document(plain))));
    }

    private static ObjectNode document(byte[] plain) {
        try {
            if (JsonMapper.shared().readTree(plain) instanceof ObjectNode document) {
                return document;
            }
        } catch (JacksonException e) {
            // treated as missing
        }
        return JsonMapper.shared().createObjectNode();
    }

    /** A condition that holds while the stored data is unchanged. */
    public Compare isUnchanged() {
        return Compare.isModifiedAt(key, modified);
    }

    public Operation.Put put(String password) {
        byte[] plain = document.toString().getBytes(StandardCharsets.UTF_8);
        return new Operation.Put(key, Bytes.utf8(BootstrapCipher.encrypt(password, plain)));
    }

    /** The encryption configuration in the data. */
    Optional<String> encryption() {
        return content(document, CONFIGURATION);
    }

    /** The content of {@code cred/encryption-state.json} in the data. */
    Optional<String> encryptionMark() {
        return content(document, MARK);
    }

    void setEncryption(EncryptionState state, String now) {
        set(CONFIGURATION, state.text(), now);
        set(MARK, state.mark(), now);
    }

    private void set(String name, String text, String now) {
        document.putObject(name)
                .put("Timestamp", now)
                .put("Content", Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** The encryption configuration in the decrypted document. */
    static Optional<String> encryptionIn(byte[] document) {
        return content(document(document), CONFIGURATION);
    }

    /** Removes the encryption files, which change independently, from a document that is written to disk later. */
    public static byte[] withoutEncryption(byte[] document) {
        ObjectNode rest = document(document);
        rest.remove(List.of(CONFIGURATION, MARK));
        return rest.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static Optional<String> content(JsonNode document, String name) {
        String encoded = document.path(name).path("Content").asString("");
        try {
            return encoded.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Hides the secrets. */
    @Override
    public String toString() {
        return "BootstrapData[%s, %s]".formatted(key, modified);
    }
}
