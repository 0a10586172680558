package io.kvorum.server.store;

import io.kvorum.backups.OfflineTarget;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.restore.SitePlan;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.controlplane.DataDirectoryLock;
import io.kvorum.datastore.ReplacedRevocations;
import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.membership.TrustedCluster;
import io.kvorum.model.OperatorError;
import io.kvorum.model.task.BoundedCall;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.NodeRecord;
import io.kvorum.pki.ServerToken;
import io.kvorum.server.config.RestoreSettings;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.site.SiteSettingsFile;
import io.kvorum.snapshots.restore.BundleContent;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Restores the configuration and the datastore of a backup on this host. The server restores the volumes when it starts. */
public record SiteRestore(Path configFile, Path dataDirectory, Map<String, String> environment) {
    /** The token may have been rotated, and the rest belongs to the host that saved the backup. */
    private static final Set<String> OMITTED = Set.of("token", "token-file", "node-name");

    private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(30);
    private static final String DRILL = "backup-drill: true\n";

    /** @throws OperatorError if a node runs here, or the host has a datastore that must not be replaced */
    public void checkHost(boolean replacesDatastore) throws IOException {
        DataDirectoryLock.take(dataDirectory).close();
        if (!replacesDatastore
                && !hasDrill()
                && Stream.of("etcd", "state.db")
                        .map(NodeFile.DB.in(dataDirectory)::resolve)
                        .anyMatch(Files::exists)) {
            throw new OperatorError(
                    "this host already has a datastore; stop all servers, and add --cluster-reset to replace it");
        }
    }

    /** Returns true if this host has run a drill, whose datastore and files any restore may replace. */
    public boolean hasDrill() {
        try {
            return Files.exists(dropIn()) && Files.readString(dropIn()).contains(DRILL);
        } catch (IOException e) {
            throw new OperatorError("cannot read %s: %s".formatted(dropIn(), e.getMessage()), e);
        }
    }

    /** @throws OperatorError if a server of the backup's cluster responds */
    public static void requireStopped(BackupManifest backup) {
        runningServer(backup).ifPresent(url -> {
            throw new OperatorError(
                    "the site is still running at %s. To test the backup, add --drill. To replace the site, stop all of its servers first"
                            .formatted(url));
        });
    }

    /** Returns the URL of a server of the backup's cluster that responds. */
    public static Optional<String> runningServer(BackupManifest backup) {
        BackupManifest.Context context = backup.context();
        if (context == null) {
            return Optional.empty();
        }
        List<BoundedCall<Optional<String>>> calls = context.servers().stream()
                .map(url -> BoundedCall.start(
                        RESPONSE_LIMIT,
                        () -> Optional.of(url).filter(_ -> caHash(url).equals(context.caHash()))))
                .toList();
        return calls.stream()
                .flatMap(call -> call.within(RESPONSE_LIMIT).flatMap(Function.identity()).stream())
                .findFirst();
    }

    /** Returns empty if no server responds. */
    private static String caHash(String url) {
        try {
            return ServerToken.hash(TrustedCluster.unverifiedCa(URI.create(url)));
        } catch (ServerRequestFailed | RuntimeException _) { // Any program may have that address now.
            return "";
        }
    }

    /** Keeps the restore of an earlier backup from undoing the revocations in the newest one. */
    public void keepRevocations(OfflineTarget target, SitePlan plan, Consumer<String> notes)
            throws IOException, InterruptedException {
        try (var _ = DataDirectoryLock.take(dataDirectory)) {
            Path serverDirectory = NodeFile.SERVER.in(dataDirectory);
            Directories.createPrivate(serverDirectory);
            try {
                target.readNewerSnapshot(plan, snapshot -> ReplacedRevocations.keepFrom(snapshot, serverDirectory));
            } catch (IOException | RuntimeException e) { // Its damage may be the reason to restore an earlier one.
                notes.accept(
                        "note: failed to read the node revocations in the newest backup; repeat those made since %s: %s"
                                .formatted(plan.backup().time(), e.getMessage()));
            }
        }
    }

    /** @param s3 the S3 flags of the command, which the server needs too */
    public void run(
            OfflineTarget.Download download,
            BackupTarget target,
            Map<String, String> s3,
            boolean isDrill,
            Consumer<String> notes)
            throws IOException {
        boolean hadDrill = hasDrill();
        // After an interruption, neither the site's settings nor an earlier drill's data may run without the drill's
        // restrictions.
        String drill = isDrill || hadDrill ? DRILL : "";
        String dataDir = "data-dir: %s\n".formatted(quoted(dataDirectory.toString()));
        writeDropIn(dataDir + drill);
        BundleContent content = contentOf(download);
        content.put(BundleRestore.directories(configFile, dataDirectory), OMITTED, hadDrill, notes);
        writeDropIn(drill);
        String own = RestoreSettings.dataDirectory(configFile).equals(dataDirectory) ? "" : dataDir;
        own += configureSource(content, target, s3, notes);
        writeDropIn(own + drill);
        ServerReset.runWithoutReport(
                new BundleRestore(configFile, dataDirectory, environment)
                        .config(download.snapshot(), download.content().token()),
                InstantSource.system(),
                notes);
        if (hadDrill && !isDrill) {
            writeDropIn(own);
        }
        if (Files.exists(dropIn())) {
            notes.accept("wrote " + dropIn());
        }
    }

    /**
     * Restores within a new server's process, whose configuration has the target.
     *
     * @param config returns that server's configuration for the restore of a snapshot
     */
    public void runBeforeStart(
            OfflineTarget.Download download, Function<Path, ServerConfig> config, Consumer<String> notes)
            throws IOException {
        BundleContent content = contentOf(download);
        content.put(BundleRestore.directories(configFile, dataDirectory), OMITTED, false, notes);
        SiteSettingsFile.returnTo(NodeFile.SERVER.in(dataDirectory), content.siteSettings());
        ServerReset.runWithoutReport(config.apply(download.snapshot()), InstantSource.system(), notes);
        NodeRecord.in(dataDirectory, NodeFile.ETCD_SELF_RESTORED).write("");
    }

    /** A site that was restored itself has a drop-in file of the same name. */
    private static BundleContent contentOf(OfflineTarget.Download download) {
        var files = new TreeMap<>(download.content().files());
        files.remove("config/config.yaml.d/" + RestoreSettings.DROP_IN);
        return new BundleContent(download.content().token(), files);
    }

    /**
     * Changes the site's settings so that the servers reach the source. Any later change overrides them.
     *
     * @return the lines for the drop-in file
     */
    String configureSource(BundleContent content, BackupTarget source, Map<String, String> s3, Consumer<String> notes)
            throws IOException {
        Path serverDirectory = NodeFile.SERVER.in(dataDirectory);
        SiteSettingsFile.returnTo(serverDirectory, content.siteSettings());
        Map<String, List<String>> changes = new RestoreSettings(configFile, dataDirectory).changes(source, s3);
        if (changes.isEmpty()) {
            return "";
        }
        SiteSettingsFile.read(serverDirectory).withRestored(changes).write(serverDirectory);
        content.withdraw(BundleRestore.directories(configFile, dataDirectory), OMITTED, changes.keySet());
        Set<String> overridden = new RestoreSettings(configFile, dataDirectory).overridden(changes.keySet());
        for (String key : changes.keySet()) {
            notes.accept(
                    overridden.contains(key) && !key.equals(RestoreSettings.TARGET)
                            ? "this host's configuration overrides the %s of this command; correct it before you start the server"
                                    .formatted(key)
                            : "changed the site setting %s for %s".formatted(key, source));
        }
        return overridden.contains(RestoreSettings.TARGET)
                ? "%s+: [%s]\n".formatted(RestoreSettings.TARGET, quoted(source.text()))
                : "";
    }

    private void writeDropIn(String yaml) throws IOException {
        if (!yaml.isEmpty()) {
            AtomicFile.write(dropIn(), "# Written by k3s backup restore.\n" + yaml, "rw-------");
        } else if (Files.exists(dropIn())) {
            AtomicFile.delete(dropIn());
        }
    }

    private Path dropIn() {
        return configFile.resolveSibling(configFile.getFileName() + ".d/" + RestoreSettings.DROP_IN);
    }

    private static String quoted(String text) {
        return JsonMapper.shared().writeValueAsString(text);
    }

    @Override
    public String toString() {
        return "site restore into " + dataDirectory;
    }
}
