package io.kvorum.certificates;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.FileDamage;
import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.LeafFiles;
import io.kvorum.supervisor.BootstrapFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;

/** A server's CAs on disk, with the certificates they signed. Not thread-safe; requires the data directory lock. */
public final class ServerCaStore {
    private ServerCaStore() {}

    /**
     * Replaces the CAs. The old ones are kept with the token and the secrets encryption keys, which a restore replaces too, and which the
     * replaced datastore and its backups need. The next start issues certificates from the new CAs.
     *
     * @param document the bootstrap data
     * @param afterStep called after every change on disk
     */
    public static void replace(
            Path serverDirectory, Path agentDirectory, byte[] document, Instant now, Runnable afterStep)
            throws IOException {
        Path tls = NodeFile.TLS.inServer(serverDirectory);
        if (Files.exists(tls)) {
            for (String key : List.of("token", "cred/encryption-config.json")) {
                Path file = serverDirectory.resolve(key);
                FileDamage.text(file)
                        .ifPresent(text -> AtomicFile.write(tls.resolve(file.getFileName()), text, "rw-------"));
            }
            Files.move(tls, free(serverDirectory, "tls-", now), StandardCopyOption.ATOMIC_MOVE);
            afterStep.run();
        }
        new BootstrapFiles(serverDirectory).write(document);
        afterStep.run();
        for (String leaf : List.of("client-kubelet", "serving-kubelet", "client-kube-proxy")) {
            var files = new LeafFiles(agentDirectory, leaf);
            AtomicFile.delete(files.certificateFile());
            AtomicFile.delete(files.keyFile());
            afterStep.run();
        }
    }

    /**
     * Repairs the CAs of an existing cluster.
     *
     * @throws OperatorError if they are lost, because nodes would not trust new ones
     */
    public static void repair(Path serverDirectory) {
        new BootstrapFiles(serverDirectory).repair();
        for (String name : List.of("tls/server-ca.crt", "tls/client-ca.crt")) {
            if (!Files.exists(serverDirectory.resolve(name))) {
                throw new OperatorError(
                        "%s is missing; copy the CAs and service.key in server/tls from another server, or restore a snapshot"
                                .formatted(serverDirectory.resolve(name)));
            }
        }
    }

    /** An unused file name with a timestamp in seconds. */
    public static Path free(Path directory, String prefix, Instant now) {
        long seconds = now.getEpochSecond();
        while (Files.exists(directory.resolve(prefix + seconds))) {
            seconds++;
        }
        return directory.resolve(prefix + seconds);
    }
}
