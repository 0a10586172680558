package io.kvorum.server.store;

import io.kvorum.backups.OfflineTarget;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.controlplane.DataDirectoryLock;
import io.kvorum.files.AtomicFile;
import io.kvorum.model.OperatorError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Restores the configuration and the datastore of a backup on this host. The server restores the volumes when it starts. */
public record SiteRestore(Path configFile, Path dataDirectory, Map<String, String> environment) {
    /** The token may have been rotated, and the rest belongs to the host that saved the backup. */
    private static final Set<String> OMITTED = Set.of("token", "token-file", "node-name");

    /** @throws OperatorError if a node runs here, or the host has a datastore that must not be replaced */
    public void checkHost(boolean replacesDatastore) throws IOException {
        DataDirectoryLock.take(dataDirectory).close();
        if (!replacesDatastore
                && Stream.of("etcd", "state.db")
                        .map(dataDirectory.resolve("server/db")::resolve)
                        .anyMatch(Files::exists)) {
            throw new OperatorError(
                    "this host already has a datastore; stop all servers, and add --cluster-reset to replace it");
        }
    }

    /** @param s3 the S3 flags of the command, which the server needs too */
    public void run(
            OfflineTarget.Download download, BackupTarget target, Map<String, String> s3, Consumer<String> notes)
            throws IOException {
        download.content().put(BundleRestore.directories(configFile, dataDirectory), OMITTED, notes);
        var yaml = new StringBuilder(
                "# Written by k3s backup restore.\nbackup-target+: [%s]\n".formatted(quoted(target.text())));
        if (target.isS3()) {
            s3.forEach((name, value) -> yaml.append("etcd-s3-%s: %s\n".formatted(name, quoted(value))));
        }
        yaml.append("data-dir: %s\n".formatted(quoted(dataDirectory.toString())));
        // The name sorts last, so that it overrides the restored files.
        Path dropIn = configFile.resolveSibling(configFile.getFileName() + ".d/zz-restore.yaml");
        AtomicFile.write(dropIn, yaml.toString(), "rw-------");
        notes.accept("wrote " + dropIn);
        ServerReset.runWithoutReport(
                new BundleRestore(configFile, dataDirectory, environment)
                        .config(download.snapshot(), download.content().token()),
                InstantSource.system(),
                notes);
    }

    private static String quoted(String text) {
        return JsonMapper.shared().writeValueAsString(text);
    }

    @Override
    public String toString() {
        return "site restore into " + dataDirectory;
    }
}
