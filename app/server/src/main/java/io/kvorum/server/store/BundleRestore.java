package io.kvorum.server.store;

import io.kvorum.files.Directories;
import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.EnvelopeKey;
import io.kvorum.server.config.ConfigurationFiles;
import io.kvorum.server.config.OptionTable;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.config.ServerConfigReader;
import io.kvorum.server.config.Settings;
import io.kvorum.server.host.LocalHost;
import io.kvorum.snapshots.SnapshotOperationFailed;
import io.kvorum.snapshots.restore.Bundle;
import io.kvorum.snapshots.restore.BundleContent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Restores a cluster from a bundle on a new host. The server is then started as usual. Not thread-safe. */
public final class BundleRestore {
    private final Path configFile;
    private final Path dataDirectory;
    private final Map<String, String> environment;

    /** @param configFile the configuration file, such as {@code /etc/rancher/k3s/config.yaml} */
    public BundleRestore(Path configFile, Path dataDirectory, Map<String, String> environment) {
        this.configFile = configFile;
        this.dataDirectory = dataDirectory;
        this.environment = new TreeMap<>(environment);
        // this host starts as the only server
        this.environment.remove("K3S_URL");
    }

    /**
     * Restores the bundle.
     *
     * @param notes receives progress messages
     * @return the final message for the user
     * @throws SnapshotOperationFailed if the bundle cannot be decrypted
     * @throws OperatorError if the datastore cannot be restored; the existing data is unchanged
     */
    public String run(Path file, EnvelopeKey seal, InstantSource clock, Consumer<String> notes) {
        var bundle = new Bundle(file);
        BundleContent content = bundle.content(seal);
        Path directory = NodeFile.SNAPSHOTS.in(dataDirectory);
        Path snapshot = directory.resolve("from-" + file.getFileName() + ".db");
        try {
            Directories.createPrivate(directory);
        } catch (IOException e) {
            throw new SnapshotOperationFailed("cannot create the directory for %s: %s".formatted(snapshot, e), e);
        }
        bundle.extract(snapshot);
        bundle.putFiles(content, directories(configFile, dataDirectory), notes);
        return ServerReset.run(config(snapshot, content.token()), clock, notes);
    }

    /** Restores a snapshot without the files of a bundle, and returns the final message for the user. */
    public String runSnapshot(Path snapshot, String token, Consumer<String> notes) {
        return ServerReset.run(config(snapshot, token), InstantSource.system(), notes);
    }

    /** Returns this host's configuration for restoring a snapshot. */
    ServerConfig config(Path snapshot, String token) {
        Settings settings = Settings.merge(
                OptionTable.server(),
                List.of(
                        "--cluster-reset",
                        "--cluster-reset-restore-path=" + snapshot,
                        "--token=" + token,
                        "--data-dir=" + dataDirectory),
                environment,
                new ConfigurationFiles(configFile));
        return ServerConfigReader.read(settings, LocalHost.read(settings));
    }

    /** Returns the directories of a server's configuration and manifests. */
    public static BundleContent.Directories directories(Path configFile, Path dataDirectory) {
        Path config = configFile.toAbsolutePath().getParent();
        return new BundleContent.Directories(
                config == null ? configFile : config, NodeFile.MANIFESTS.in(dataDirectory));
    }
}
