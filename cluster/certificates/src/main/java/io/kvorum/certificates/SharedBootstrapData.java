package io.kvorum.certificates;

import io.kvorum.model.OperatorError;
import io.kvorum.pki.ServerToken;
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
 * The cluster's keys in a datastore that servers share: the first server puts its own there, and all others begin with
 * those, so that endpoint and token are all that makes servers one cluster. Used by the starting thread.
 */
public final class SharedBootstrapData {
    private static final Logger LOG = LoggerFactory.getLogger(SharedBootstrapData.class);

    private final Store store;
    private final Path serverFolder;
    private final Path agentFolder;

    public SharedBootstrapData(Store store, Path serverFolder, Path agentFolder) {
        this.store = store;
        this.serverFolder = serverFolder;
        this.agentFolder = agentFolder;
    }

    /** True if the datastore holds a cluster. */
    public boolean exists() {
        return !BootstrapDataWriter.keysIn(store).isEmpty();
    }

    /**
     * Brings the cluster's keys onto this disk, if there is a cluster.
     *
     * @param given a password or a whole token, as the configuration has it; null for none
     * @return whether there is
     * @throws OperatorError when there is, and neither the given token nor the one on this disk opens its keys
     */
    public boolean take(@Nullable String given, Instant now) {
        if (!exists()) {
            return false;
        }
        List<String> passwords = new ArrayList<>();
        Optional<String> onDisk = passwordOnDisk();
        onDisk.ifPresent(passwords::add);
        if (given != null) {
            passwords.add(ServerToken.parse(given).password());
        }
        for (String password : passwords) {
            Optional<BootstrapData> found = BootstrapData.read(store, password, Consistency.LINEARIZABLE);
            if (found.isPresent()) {
                take(found.get().document().toString().getBytes(StandardCharsets.UTF_8), now);
                if (onDisk.isPresent() && !onDisk.get().equals(password)) {
                    // it was rotated while this server was off; the start writes the given one
                    delete(serverFolder.resolve("token"));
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

    private Optional<String> passwordOnDisk() {
        Path file = serverFolder.resolve("token");
        try {
            String text = Files.exists(file) ? Files.readString(file) : "";
            return text.isBlank()
                    ? Optional.empty()
                    : Optional.of(ServerToken.parse(text).password());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + file, e);
        }
    }

    private void take(byte[] document, Instant now) {
        try {
            boolean isNew = !Files.exists(serverFolder.resolve("tls/server-ca.crt"));
            if (isNew) {
                new BootstrapFiles(serverFolder).write(document);
            } else if (!StagedAuthorities.isPresent(serverFolder, document)) {
                LOG.atWarn()
                        .log(
                                "using the CA certificates from the datastore; this server's previous ones are kept as a backup");
                ServerAuthorities.replace(serverFolder, agentFolder, document, now, () -> {});
                new EncryptionFiles(serverFolder).keepOnlyIfIn(document);
            }
            StagedAuthorities.keep(serverFolder, document); // notes that these are here
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the bootstrap data to " + serverFolder, e);
        }
    }

    /**
     * Puts the keys on this disk into the datastore, unless another server was faster, with whatever token.
     *
     * @return false when one was; its keys are to be taken then
     */
    public boolean put(String password) {
        try {
            return BootstrapDataWriter.putFirst(store, password, new BootstrapFiles(serverFolder).read());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the bootstrap data in " + serverFolder, e);
        }
    }
}
