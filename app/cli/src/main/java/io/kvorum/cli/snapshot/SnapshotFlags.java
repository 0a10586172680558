package io.kvorum.cli.snapshot;

import io.kvorum.cli.options.NodeSettings;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.ServerTokenFile;
import io.kvorum.server.config.ConfigurationFiles;
import io.kvorum.server.config.SnapshotSettingsReader;
import io.kvorum.snapshots.S3Options;
import io.kvorum.snapshots.SnapshotClient;
import io.kvorum.snapshots.SnapshotMessages;
import io.kvorum.snapshots.SnapshotOperationFailed;
import io.kvorum.snapshots.restore.BucketDownload;
import io.kvorum.snapshots.restore.LocalSnapshots;
import io.kvorum.snapshots.restore.ResolvedSnapshot;
import io.kvorum.snapshots.restore.TokenSelection;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** Flags shared by all {@code etcd-snapshot} subcommands, with K3s's names. */
final class SnapshotFlags {
    @Option(
            names = {"--data-dir", "-d"},
            paramLabel = "DIR",
            defaultValue = NodeSettings.DATA_DIR,
            description = "Data directory.")
    private Path dataDir;

    @Option(
            names = {"--dir", "--etcd-snapshot-dir"},
            paramLabel = "DIR",
            description = "Snapshot directory (default: the server's setting).")
    private @Nullable Path directory;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = {"--server", "--etcd-server"},
            paramLabel = "URL",
            defaultValue = "https://127.0.0.1:6443",
            description = "URL of the server.")
    private URI server;

    @Option(
            names = {"--token", "--etcd-token", "-t"},
            paramLabel = "TOKEN",
            defaultValue = "${env:K3S_TOKEN}",
            description = "Cluster token (default: the token in the data directory).")
    private @Nullable String token;

    @Option(
            names = {"--s3", "--etcd-s3"},
            arity = "0..1",
            fallbackValue = "true",
            description = "Also use S3 (default: the server's setting). Set to false to disable.")
    private @Nullable Boolean isForS3;

    @Mixin
    private SnapshotS3Flags s3 = new SnapshotS3Flags();

    @SuppressWarnings("UnusedVariable") // accepted for compatibility with K3s
    @Option(
            names = {"--debug", "--alsologtostderr"},
            arity = "0..1",
            fallbackValue = "true",
            hidden = true)
    private boolean isVerbose;

    @SuppressWarnings("UnusedVariable") // accepted for compatibility with K3s; the server has its own name and log
    @Option(
            names = {"--node-name", "--log", "-l"},
            hidden = true)
    private @Nullable String unneeded;

    @Option(
            names = {"--config", "-c"},
            paramLabel = "FILE",
            defaultValue = "${env:K3S_CONFIG_FILE}",
            description = "Server configuration file to read the S3 settings from.")
    private @Nullable Path config;

    /** Builds a request that includes the snapshot directory, if one is set. */
    SnapshotMessages.Request request(
            String operation, List<String> names, @Nullable Boolean isCompressed, @Nullable Integer retention) {
        String place = directory == null ? "" : directory.toAbsolutePath().toString();
        return new SnapshotMessages.Request(
                operation, place, new SnapshotMessages.S3(isForS3, s3.given()), names, isCompressed, retention);
    }

    /** Prints the S3 error, if any, and returns the exit code. */
    static int bucketOutcome(String failure, PrintWriter err) {
        if (failure.isEmpty()) {
            return 0;
        }
        err.println("S3: " + failure);
        err.flush();
        return 1;
    }

    <T> T ask(Object request, Class<T> result, PrintWriter err) {
        return SnapshotClient.of(dataDir, server, token()).ask(request, result, new ProgressLine(err)::show);
    }

    /** Returns the snapshots on this host, without contacting a server. */
    LocalSnapshots local(PrintWriter err) {
        Path place = directory == null ? NodeFile.SNAPSHOTS.in(dataDir) : directory;
        return new LocalSnapshots(place, err::println);
    }

    /**
     * Finds a snapshot without contacting a server. Searches S3 if {@code --etcd-s3} is set or the text is an S3 address, unless a local
     * file has that name. Otherwise searches this host.
     */
    ResolvedSnapshot find(String text, PrintWriter err) {
        boolean isInBucket =
                BucketDownload.isAddress(text) || (Boolean.TRUE.equals(isForS3) && !Files.isRegularFile(Path.of(text)));
        if (!isInBucket) {
            return ResolvedSnapshot.onDisk(local(err).find(text));
        }
        var files = new ConfigurationFiles(NodeSettings.CONFIG_FILE);
        S3Options options =
                SnapshotSettingsReader.s3(files, config, System.getenv()).under(S3Options.of(s3.given()));
        Path directory = Path.of(System.getenv().getOrDefault("TMPDIR", "/tmp"));
        return ResolvedSnapshot.inBucket(new BucketDownload(options, err::println), text, directory);
    }

    /** Like {@link LocalSnapshots#inspect}, for a local or S3 snapshot. If the command line has a token, only that token is checked. */
    JsonNode inspect(ResolvedSnapshot found, PrintWriter err) {
        Path directory = NodeFile.SERVER.in(dataDir);
        boolean isTyped = command.commandLine().getParseResult().hasMatchedOption("--token");
        TokenSelection wanted =
                isTyped ? TokenSelection.exactly(directory, token()) : TokenSelection.ofSettings(directory, token());
        return local(err).inspect(found.file(), wanted).put("file", found.place());
    }

    /** Returns the given token, or else this host's. */
    String tokenText() {
        String given = token();
        try {
            return given == null
                    ? ServerTokenFile.in(NodeFile.SERVER.in(dataDir))
                            .read()
                            .orElseThrow(() -> new SnapshotOperationFailed(
                                    "%s is missing or damaged; set --token".formatted(NodeFile.TOKEN.in(dataDir))))
                            .strip()
                    : given;
        } catch (UncheckedIOException e) {
            throw new SnapshotOperationFailed("cannot read the cluster token: " + e.getCause(), e);
        }
    }

    Path dataDir() {
        return dataDir;
    }

    @Nullable
    String token() {
        return token == null || token.isEmpty() ? null : token;
    }

    /** Prints the progress of a long operation, at most a few times a second. */
    private record ProgressLine(PrintWriter err) {
        void show(String step, long done) {
            String amount =
                    step.equals("compressing") || step.equals("uploading") ? (done >> 20) + " MiB" : done + " entries";
            err.println(done == 0 ? step + "..." : step + " (" + amount + ")");
            err.flush();
        }
    }
}
