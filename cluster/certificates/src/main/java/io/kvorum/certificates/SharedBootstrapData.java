package io.kvorum.certificates;

import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.ServerTokenFile;
import io.kvorum.secretsencryption.BootstrapData;
import io.kvorum.secretsencryption.EncryptionFiles;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import io.kvorum.supervisor.BootstrapFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bootstrap data in a shared external datastore. The first server writes it and the others read it, so servers need only the same
 * endpoint and token to form a cluster. Used by the startup thread.
 */
public final class SharedBootstrapData {
    private static final Logger LOG = LoggerFactory.getLogger(SharedBootstrapData.class);

    private final Store store;
    private final Path serverDirectory;
    private final Path agentDirectory;

    public SharedBootstrapData(Store store, Path serverDirectory, Path agentDirectory) {
        this.store = store;
        this.serverDirectory = serverDirectory;
        this.agentDirectory = agentDirectory;
    }

    /** True if the datastore holds a cluster. */
    public boolean exists() {
        return !BootstrapDataWriter.keysIn(store).isEmpty();
    }

    /**
     * Copies the bootstrap data to this disk, if the cluster exists.
     *
     * @param given the configured password or full token; null for none
     * @return true if the cluster exists
     * @throws OperatorError if neither the given token nor the one on disk decrypts the data
     */
    public boolean take(@Nullable String given, Instant now) {
        if (!exists()) {
            return false;
        }
        List<String> passwords = new ArrayList<>();
        Optional<String> onDisk = ServerTokenFile.read(serverDirectory).map(ServerToken::password);
        onDisk.ifPresent(passwords::add);
        if (given != null) {
            passwords.add(ServerToken.parse(given).password());
        }
        for (String password : passwords) {
            Optional<BootstrapData> found = BootstrapData.read(store, password, Consistency.LINEARIZABLE);
            if (found.isPresent()) {
                take(found.get().document().toString().getBytes(StandardCharsets.UTF_8), now);
                if (onDisk.isPresent() && !onDisk.get().equals(password)) {
                    // the token was rotated while this server was down; startup writes the given one
                    ServerTokenFile.in(serverDirectory).delete();
                }
                return true;
            }
        }
        throw new OperatorError(
                passwords.isEmpty()
                        ? "the datastore already contains a cluster: start this server with that cluster's token (--token "
                                + "or K3S_TOKEN; see server/token on its servers)"
                        : "the datastore contains a cluster with a different token: start this server with that token "
                                + "(--token or K3S_TOKEN; see server/token on its servers)");
    }

    private void take(byte[] document, Instant now) {
        try {
            new BootstrapFiles(serverDirectory).repair();
            boolean isNew = !Files.exists(NodeFile.SERVER_CA.inServer(serverDirectory));
            if (isNew) {
                new BootstrapFiles(serverDirectory).write(document);
            } else if (!StagedCaRotation.isPresent(serverDirectory, document)) {
                LOG.atWarn()
                        .log(
                                "using the CA certificates from the datastore; this server's previous ones are kept as a backup");
                ServerCaStore.replace(serverDirectory, agentDirectory, document, now, () -> {});
                new EncryptionFiles(serverDirectory).keepOnlyIfIn(document);
            }
            StagedCaRotation.keep(serverDirectory, document); // records that this disk has these CAs
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the bootstrap data to " + serverDirectory, e);
        }
    }

    /**
     * Writes this disk's bootstrap data to the datastore, unless another server has already written bootstrap data, with any token.
     *
     * @return false if another server was first; the caller must then use that server's data
     */
    public boolean put(String password) {
        try {
            return BootstrapDataWriter.putFirst(store, password, new BootstrapFiles(serverDirectory).read());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the bootstrap data in " + serverDirectory, e);
        }
    }
}
