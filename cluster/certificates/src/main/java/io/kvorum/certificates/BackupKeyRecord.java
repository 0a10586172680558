package io.kvorum.certificates;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Sha256;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.Operation;
import io.kvorum.pki.BootstrapCipher;
import io.kvorum.pki.ServerToken;
import io.kvorum.secretsencryption.BootstrapData;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * The random key from which the passwords of backup repositories derive. It is stored encrypted with the token, so that a snapshot does
 * not reveal it, and it survives a token rotation. Stateless.
 */
public final class BackupKeyRecord {
    private BackupKeyRecord() {}

    /** Returns the key, and creates it at the first call. */
    public static String obtain(Store store, String password) throws IOException {
        Optional<String> known = read(store, password);
        if (known.isPresent()) {
            return known.get();
        }
        BootstrapData.read(store, password, Consistency.LINEARIZABLE)
                .ifPresent(current -> store.txn(new Operation.Txn(
                        List.of(current.isUnchanged(), Compare.isMissing(key(password))),
                        List.of(put(password, ServerToken.newPassword())),
                        List.of())));
        return read(store, password)
                .orElseThrow(() -> new IOException("this server's token is not the cluster's current token"));
    }

    /** Returns the operations that encrypt the key, if there is one, with a new token. */
    static List<Operation> rotation(Store store, String oldPassword, String newPassword) {
        return read(store, oldPassword)
                .filter(_ -> !oldPassword.equals(newPassword))
                .map(secret -> List.<Operation>of(
                        put(newPassword, secret), new Operation.DeleteRange(KeyRange.single(key(oldPassword)), false)))
                .orElse(List.of());
    }

    private static Optional<String> read(Store store, String password) {
        return store
                .range(new Operation.Range(KeyRange.single(key(password))), Consistency.LINEARIZABLE)
                .answer()
                .items()
                .stream()
                .findFirst()
                .flatMap(item -> BootstrapCipher.decrypt(password, item.value().utf8()))
                .map(plain -> new String(plain, StandardCharsets.UTF_8));
    }

    private static Operation.Put put(String password, String secret) {
        return new Operation.Put(
                key(password), Bytes.utf8(BootstrapCipher.encrypt(password, secret.getBytes(StandardCharsets.UTF_8))));
    }

    private static Key key(String password) {
        return Key.of("/kvorum/backup-key/" + Sha256.hex(password).substring(0, 12));
    }
}
