package io.kvorum.secretsencryption;

import io.kvorum.model.Revision;
import io.kvorum.model.Sha256;

/**
 * What the servers of a cluster agreed on about Secrets. Immutable, any thread.
 *
 * @param text of the configuration as it lies on every server's disk; empty for none
 * @param before the stage that writing anew began in; the same as the stage otherwise
 * @param revision of the agreement in the store; zero while a cluster has the keys that it began with
 */
record EncryptionState(
        EncryptionConfiguration configuration,
        String text,
        RotationStage stage,
        RotationStage before,
        Revision revision) {
    static final EncryptionState NONE = new EncryptionState(
            EncryptionConfiguration.NONE, "", RotationStage.START, RotationStage.START, Revision.ZERO);

    /** @throws IllegalArgumentException when the text is not a configuration that is known here */
    static EncryptionState of(String text, RotationStage stage, RotationStage before, Revision revision) {
        EncryptionConfiguration configuration =
                text.isEmpty() ? EncryptionConfiguration.NONE : EncryptionConfiguration.parse(text);
        return new EncryptionState(configuration, text, stage, before, revision);
    }

    /** As K3s compares servers by: SHA-256 of the file. */
    String hash() {
        return text.isEmpty() ? "" : Sha256.hex(text);
    }

    /** What K3s keeps in {@code cred/encryption-state.json}; it does not keep that it writes anew. */
    String mark() {
        return before.word() + "-" + hash();
    }

    /** Names no secret. */
    @Override
    public String toString() {
        return "EncryptionState[%s, %s, %s]".formatted(configuration, stage.word(), revision);
    }
}
