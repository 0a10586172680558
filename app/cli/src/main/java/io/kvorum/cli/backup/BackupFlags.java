package io.kvorum.cli.backup;

import io.kvorum.backups.BackupRequest;
import io.kvorum.backups.Backups;
import io.kvorum.backups.OfflineTarget;
import io.kvorum.backups.restore.RestoreOrder;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.backups.storage.Targets;
import io.kvorum.cli.options.NodeSettings;
import io.kvorum.cli.options.OutputFormat;
import io.kvorum.cli.snapshot.SnapshotS3Flags;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.ServerTokenFile;
import io.kvorum.server.config.ConfigurationFiles;
import io.kvorum.server.config.SnapshotSettingsReader;
import io.kvorum.server.host.Logging;
import io.kvorum.server.node.KubeletStartup;
import io.kvorum.snapshots.S3Options;
import io.kvorum.snapshots.SnapshotClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.PicocliException;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** The flags of all {@code backup} subcommands, and their access to the server or a target. */
final class BackupFlags {
    /** Work on a target without a server. */
    interface OfflineWork {
        JsonNode run(OfflineTarget target) throws IOException, InterruptedException;
    }

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = {"--data-dir", "-d"},
            paramLabel = "DIR",
            defaultValue = NodeSettings.DATA_DIR,
            description = "Data directory.")
    private Path dataDir;

    @Option(
            names = "--server",
            paramLabel = "URL",
            defaultValue = "https://127.0.0.1:6443",
            description = "URL of the server.")
    private URI server;

    @Option(
            names = {"--token", "-t"},
            paramLabel = "TOKEN",
            defaultValue = "${env:K3S_TOKEN}",
            description = "Server token (default: the token in the data directory).")
    private @Nullable String token;

    @Option(
            names = "--backup-target",
            paramLabel = "TARGET",
            defaultValue = "",
            description = "Use only this target: " + BackupTarget.FORMS + ".")
    private String target;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            defaultValue = "table",
            description = "Output format: table, json or yaml.")
    private String format;

    JsonNode send(String operation, String name) {
        return send(operation, name, false, null, null);
    }

    JsonNode send(
            String operation,
            String name,
            boolean isDryRun,
            @Nullable Integer retention,
            @Nullable RestoreOrder order) {
        var _ = output(); // Rejects an invalid format before anything changes.
        var request =
                new BackupRequest(operation, name, target.isEmpty() ? "" : target().text(), isDryRun, retention, order);
        return SnapshotClient.of(dataDir, server, givenToken().orElse(null))
                .at(Backups.PATH, "backups")
                .ask(request, JsonNode.class, (step, _) -> output().progress(step));
    }

    /** Requires that the given token is the server's. */
    void requireCurrentToken() {
        require(givenToken().isPresent(), "set K3S_TOKEN or --token to the token as it is stored away from the site");
        String given = parsed(() -> ServerToken.parse(givenToken().orElseThrow().strip()))
                .password();
        if (ServerTokenFile.read(NodeFile.SERVER.in(dataDir()))
                .filter(current -> current.password().equals(given))
                .isEmpty()) {
            throw new OperatorError("that is not the token in %s; run this on a server, with a new copy"
                    .formatted(NodeFile.TOKEN.in(dataDir())));
        }
    }

    /** Returns the given token, or else this host's. */
    String token() {
        return givenToken()
                .or(() -> ServerTokenFile.in(NodeFile.SERVER.in(dataDir())).read())
                .orElseThrow(() -> new OperatorError("this host has no server token; set --token"))
                .strip();
    }

    boolean namesTarget() {
        return !target.isEmpty();
    }

    boolean hasDefaultBackups() {
        return Files.isDirectory(Targets.peersDirectory(NodeFile.SERVER.in(dataDir())));
    }

    boolean namesToken() {
        return givenToken().isPresent();
    }

    boolean namesTargetAndToken() {
        return !target.isEmpty() && givenToken().isPresent();
    }

    JsonNode offline(SnapshotS3Flags s3, OfflineWork work) {
        require(
                !target.isEmpty() || hasDefaultBackups(),
                "set --claim or --node to restore volumes, or --backup-target to restore the whole site on this host");
        Path directory = NodeFile.SERVER.in(dataDir());
        String text = token();
        S3Options options = SnapshotSettingsReader.s3(
                        new ConfigurationFiles(NodeSettings.CONFIG_FILE), null, System.getenv())
                .under(S3Options.of(s3.given()));
        Logging.start(false);
        // Not /tmp, which is often in memory.
        var host = Targets.Host.reading(
                directory,
                KubeletStartup.bundledPrograms(),
                Path.of(System.getenv().getOrDefault("TMPDIR", "/var/tmp")));
        try (var opened = new OfflineTarget(target(), text, options, host)) {
            return work.run(opened);
        } catch (IOException | EnvironmentFailed | IllegalArgumentException e) {
            throw new OperatorError(String.valueOf(e.getMessage()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OperatorError("interrupted", e);
        }
    }

    BackupTarget target() {
        return parsed(() -> target.isEmpty() ? BackupTarget.PEERS : new BackupTarget(target));
    }

    Path dataDir() {
        return dataDir.toAbsolutePath();
    }

    BackupOutput output() {
        return new BackupOutput(
                parsed(() -> OutputFormat.of(format)),
                command.commandLine().getOut(),
                command.commandLine().getErr());
    }

    /** Reports an invalid value as a usage error. */
    <T> T parsed(Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException | PicocliException e) {
            throw new ParameterException(command.commandLine(), e.getMessage(), e);
        }
    }

    void require(boolean condition, String message) {
        if (!condition) {
            throw new ParameterException(command.commandLine(), message);
        }
    }

    private Optional<String> givenToken() {
        return Optional.ofNullable(token).filter(text -> !text.isEmpty());
    }
}
