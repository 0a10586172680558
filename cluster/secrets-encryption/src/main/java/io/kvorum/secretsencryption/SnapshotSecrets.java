package io.kvorum.secretsencryption;

import io.kvorum.model.Bytes;
import io.kvorum.model.Revision;
import io.kvorum.pki.BootstrapCipher;
import java.util.Collection;
import java.util.Optional;

/** Decrypts a snapshot's Secrets with the keys in that snapshot, which are encrypted with the server token. Immutable. */
public final class SnapshotSecrets {
    private final EncryptionKeys keys;

    private SnapshotSecrets(EncryptionKeys keys) {
        this.keys = keys;
    }

    /** @param bootstrap the snapshot's bootstrap data, one entry per token */
    public static SnapshotSecrets of(Collection<Bytes> bootstrap, String password) {
        EncryptionState state = bootstrap.stream()
                .flatMap(hidden -> BootstrapCipher.decrypt(password, hidden.utf8()).stream())
                .flatMap(document -> BootstrapData.encryptionIn(document).stream())
                .findFirst()
                .map(text -> EncryptionState.of(text, RotationStage.START, RotationStage.START, Revision.ZERO))
                .orElse(EncryptionState.NONE);
        return new SnapshotSecrets(EncryptionKeys.of(state));
    }

    /** The stored value, decrypted if necessary; empty if its key is missing. */
    public Optional<Bytes> open(Bytes stored) {
        return keys.open(stored);
    }
}
