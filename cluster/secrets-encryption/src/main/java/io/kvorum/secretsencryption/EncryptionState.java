package io.kvorum.secretsencryption;

import io.kvorum.model.Revision;
import io.kvorum.model.Sha256;

/**
 * The cluster-wide state of secrets encryption. Immutable.
 *
 * @param text the configuration file's content on every server; empty for none
 * @param before the stage in which re-encryption started; otherwise equal to the stage
 * @param revision the store revision of this state; zero while the cluster has its initial keys
 */
record EncryptionState(
        EncryptionConfiguration configuration,
        String text,
        RotationStage stage,
        RotationStage before,
        Revision revision) {
    static final EncryptionState NONE = new EncryptionState(
            EncryptionConfiguration.NONE, "", RotationStage.START, RotationStage.START, Revision.ZERO);

    /** @throws IllegalArgumentException if the text is not a supported configuration */
    static EncryptionState of(String text, RotationStage stage, RotationStage before, Revision revision) {
        EncryptionConfiguration configuration =
                text.isEmpty() ? EncryptionConfiguration.NONE : EncryptionConfiguration.parse(text);
        return new EncryptionState(configuration, text, stage, before, revision);
    }

    /** The SHA-256 of the file, by which K3s compares servers. */
    String hash() {
        return text.isEmpty() ? "" : Sha256.hex(text);
    }

    /** The content of K3s's {@code cred/encryption-state.json}, which does not record an active re-encryption. */
    String mark() {
        return before.word() + "-" + hash();
    }

    /** Hides the secrets. */
    @Override
    public String toString() {
        return "EncryptionState[%s, %s, %s]".formatted(configuration, stage.word(), revision);
    }
}
