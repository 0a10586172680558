package io.kvorum.secretsencryption;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.FileDamage;
import io.kvorum.model.OperatorError;
import io.kvorum.model.Revision;
import io.kvorum.nodestate.NodeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The secrets encryption files at K3s's paths: the keys in {@code cred/encryption-config.json}, and the rotation stage in {@code
 * cred/encryption-state.json}. Written by one thread at a time.
 */
public final class EncryptionFiles {
    private static final Logger LOG = LoggerFactory.getLogger(EncryptionFiles.class);

    private final Path configuration;
    private final Path mark;
    /** Contains the value of {@code encryption-provider-config}, for the readers of snapshots. */
    private final Path providerPath;

    private final Path keysLost;

    public EncryptionFiles(Path serverDirectory) {
        this.configuration = serverDirectory.resolve("cred/encryption-config.json");
        this.mark = serverDirectory.resolve("cred/encryption-state.json");
        this.providerPath = NodeFile.ENCRYPTION_PROVIDER_PATH.inServer(serverDirectory);
        this.keysLost = serverDirectory.resolve(ProviderEncryption.KEYS_LOST);
    }

    /**
     * Reads the files. A new cluster with encryption enabled generates them.
     *
     * @param wanted aescbc or secretbox; null for none
     * @param isNewCluster true if nothing was ever stored
     * @throws OperatorError if encryption is requested but cannot be enabled
     */
    EncryptionState open(@Nullable String wanted, boolean isNewCluster, RandomGenerator random) {
        try {
            if (!Files.exists(configuration)) {
                if (wanted == null) {
                    return EncryptionState.NONE;
                }
                EncryptionConfiguration.Provider provider = provider(wanted);
                if (!isNewCluster) {
                    throw new OperatorError(
                            ("this cluster has unencrypted Secrets and no key in %s. Start without --secrets-encryption; to "
                                            + "encrypt the Secrets, then run k3s secrets-encrypt enable")
                                    .formatted(configuration));
                }
                write(EncryptionState.of(
                        EncryptionConfiguration.first(provider, random).json(),
                        RotationStage.START,
                        RotationStage.START,
                        Revision.ZERO));
            }
            RotationStage stage = stage();
            EncryptionState state = EncryptionState.of(Files.readString(configuration), stage, stage, Revision.ZERO);
            LOG.atInfo()
                    .addKeyValue("encrypted", state.configuration().isOn())
                    .addKeyValue("keys", state.configuration().keys().size())
                    .log("loaded the secrets encryption keys");
            return state;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read or write " + configuration, e);
        } catch (IllegalArgumentException e) {
            throw new OperatorError("%s: %s".formatted(configuration, e.getMessage()), e);
        }
    }

    Optional<Path> providerFile() {
        return FileDamage.text(providerPath)
                .filter(text -> text.startsWith("/") && !text.contains("\0"))
                .map(Path::of);
    }

    void recordProviderFile(Optional<Path> file) {
        if (!file.equals(providerFile())) {
            file.ifPresentOrElse(
                    path -> AtomicFile.write(providerPath, path.toString(), "rw-------"),
                    () -> AtomicFile.delete(providerPath));
        }
    }

    boolean areProviderKeysLost() {
        return Files.exists(keysLost);
    }

    void clearProviderKeysLost() {
        if (areProviderKeysLost()) {
            AtomicFile.delete(keysLost);
        }
    }

    /** Restores the files that are missing or damaged from the datastore's copy. */
    void repair(BootstrapData stored) {
        stored.encryption().ifPresent(text -> repair(configuration, text));
        stored.encryptionMark().ifPresent(text -> repair(mark, text));
    }

    private static void repair(Path file, String original) {
        if (FileDamage.isDamagedCopy(FileDamage.read(file), original)) {
            AtomicFile.write(file, original, "rw-------");
            LOG.atWarn().addKeyValue("file", file).log("restored a missing or damaged file from the datastore");
        }
    }

    static EncryptionConfiguration.Provider provider(String word) {
        return EncryptionConfiguration.Provider.ofWord(word)
                .orElseThrow(() -> new OperatorError(
                        "--secrets-encryption-provider must be aescbc or secretbox, not \"%s\"".formatted(word)));
    }

    /** Reads the rotation stage. A cluster migrated from K3s may be in the middle of a rotation. */
    private RotationStage stage() throws IOException {
        if (!Files.exists(mark)) {
            return RotationStage.START;
        }
        String text = Files.readString(mark);
        int dash = text.indexOf('-');
        return RotationStage.ofWord(dash < 0 ? text.strip() : text.substring(0, dash))
                .orElse(RotationStage.START);
    }

    /** @throws UncheckedIOException if the write fails */
    void write(EncryptionState state) {
        if (!state.text().isEmpty()) {
            AtomicFile.write(configuration, state.text(), "rw-------");
            AtomicFile.write(mark, state.mark(), "rw-------");
        }
    }

    /**
     * Deletes the encryption files if the restored snapshot does not contain them, because such a snapshot predates encryption.
     *
     * @param document the snapshot's bootstrap data
     */
    public void keepOnlyIfIn(byte[] document) throws IOException {
        if (BootstrapData.encryptionIn(document).isEmpty()) {
            AtomicFile.delete(configuration);
            AtomicFile.delete(mark);
        }
    }
}
