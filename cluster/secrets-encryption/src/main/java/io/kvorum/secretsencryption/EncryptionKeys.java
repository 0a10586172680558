package io.kvorum.secretsencryption;

import io.kvorum.model.Bytes;
import io.kvorum.pki.PkiException;
import io.kvorum.secretsencryption.EncryptionConfiguration.NamedKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys with which this process encrypts and decrypts Secrets: the current ones, and previous ones for old revisions that a watch or
 * list may still read. Immutable.
 */
final class EncryptionKeys {
    private static final Logger LOG = LoggerFactory.getLogger(EncryptionKeys.class);
    /** The number of rotations in one process's lifetime after which old events can still be decrypted. */
    private static final int MAX_FORMER = 16;

    private final EncryptionState state;
    private final EncryptionConfiguration former;

    private EncryptionKeys(EncryptionState state, EncryptionConfiguration former) {
        this.state = state;
        this.former = former;
    }

    static EncryptionKeys of(EncryptionState state) {
        return new EncryptionKeys(state, EncryptionConfiguration.NONE);
    }

    EncryptionState state() {
        return state;
    }

    /** Switches to the keys of a new state. */
    EncryptionKeys followedBy(EncryptionState next) {
        List<NamedKey> kept = new ArrayList<>();
        state.configuration().keys().stream()
                .filter(key -> next.configuration().keys().stream()
                        .noneMatch(other -> other.prefix().equals(key.prefix())))
                .forEach(kept::add);
        former.keys().stream().limit(MAX_FORMER).forEach(kept::add);
        return new EncryptionKeys(next, new EncryptionConfiguration(true, kept));
    }

    /** Encodes a value with the active configuration. */
    Bytes seal(Bytes value, RandomGenerator random) {
        if (!state.configuration().isOn()) {
            return value;
        }
        NamedKey by = state.configuration().keys().getFirst();
        return Bytes.utf8(by.prefix()).concat(Bytes.wrap(by.cipher().encrypt(value.toByteArray(), random)));
    }

    /** Returns true if a key exists for this encrypted value. */
    boolean canOpen(Bytes stored) {
        return keyOf(stored).isPresent();
    }

    private Optional<NamedKey> keyOf(Bytes stored) {
        return state.configuration().keyOf(stored).or(() -> former.keyOf(stored));
    }

    /** Decrypts a value, or returns an unencrypted one as it is; empty if no key matches. */
    Optional<Bytes> open(Bytes stored) {
        if (!EncryptionConfiguration.isEncrypted(stored)) {
            return Optional.of(stored);
        }
        Optional<NamedKey> by = keyOf(stored);
        if (by.isEmpty()) {
            return Optional.empty();
        }
        try {
            byte[] encrypted =
                    stored.slice(by.get().prefix().length(), stored.length()).toByteArray();
            return Optional.of(Bytes.wrap(by.get().cipher().decrypt(encrypted)));
        } catch (PkiException e) {
            LOG.atError()
                    .addKeyValue("key", by.get())
                    .addKeyValue("why", e.getMessage())
                    .log("failed to decrypt a Secret");
            return Optional.empty();
        }
    }
}
