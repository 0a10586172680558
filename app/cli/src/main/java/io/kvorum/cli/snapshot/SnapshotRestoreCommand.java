package io.kvorum.cli.snapshot;

import io.kvorum.cli.options.NodeSettings;
import io.kvorum.server.host.Logging;
import io.kvorum.server.store.BundleRestore;
import io.kvorum.snapshots.SnapshotMessages.RestoreRequest;
import io.kvorum.snapshots.SnapshotMessages.RestoreResult;
import io.kvorum.snapshots.SnapshotOperationFailed;
import io.kvorum.snapshots.restore.Bundle;
import io.kvorum.snapshots.restore.ResolvedSnapshot;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code etcd-snapshot restore}: restores a bundle on a new host, or one namespace. {@code --dry-run} changes nothing. */
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        description = {
            "Restore a bundle on a new host, or one namespace into the running cluster (--namespace).",
            "With --dry-run, show what would be restored. To restore a whole cluster from a snapshot, use "
                    + "server --cluster-reset."
        })
final class SnapshotRestoreCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private SnapshotFlags flags;

    @Mixin
    private BundleEncryptionFlags seal;

    @Option(names = "--dry-run", description = "Show what would be restored without changing anything.")
    private boolean isDryRun;

    @Option(
            names = {"--namespace", "-n"},
            paramLabel = "NAME",
            description =
                    "Restore this namespace's objects into the running cluster. Existing objects are not changed.")
    private @Nullable String namespace;

    @Parameters(paramLabel = "SNAPSHOT", description = "Snapshot file, name, name prefix or date, or a bundle file.")
    private String snapshot;

    @Override
    public Integer call() {
        if (namespace != null) {
            return restoreNamespace(namespace);
        }
        Path given = Path.of(snapshot);
        if (Files.isRegularFile(given) && new Bundle(given).isOne()) {
            return restoreBundle(given);
        }
        return show();
    }

    private int restoreNamespace(String wanted) {

        PrintWriter err = spec.commandLine().getErr();
        RestoreResult result;
        try (ResolvedSnapshot found = flags.find(snapshot, err)) {
            var request = new RestoreRequest(
                    "restore-namespace", found.file().toAbsolutePath().toString(), wanted, isDryRun);
            result = flags.ask(request, RestoreResult.class, err);
        }
        PrintWriter out = spec.commandLine().getOut();
        String done = isDryRun ? "would be created" : "created";
        result.created().forEach(each -> out.println(each + " " + done));
        result.present().forEach(each -> out.println(each + " already exists"));
        result.failed().forEach(out::println);
        out.flush();
        return result.failed().isEmpty() ? 0 : 1;
    }

    private int restoreBundle(Path file) {
        PrintWriter out = spec.commandLine().getOut();
        if (isDryRun) {
            var content = new Bundle(file).content(seal.toOpen());
            out.println("The bundle can be decrypted. It would restore its snapshot and these files:");
            content.files().keySet().forEach(each -> out.println("  " + each));
            out.flush();
            return 0;
        }
        Logging.start(false);
        String told = new BundleRestore(NodeSettings.CONFIG_FILE, flags.dataDir(), System.getenv())
                .run(file, seal.toOpen(), InstantSource.system(), note -> {
                    out.println(note);
                    out.flush();
                });
        out.println(told);
        out.flush();
        return 0;
    }

    private int show() {
        PrintWriter err = spec.commandLine().getErr();
        PrintWriter out = spec.commandLine().getOut();
        try (ResolvedSnapshot found = flags.find(snapshot, err)) {
            String command = "server --cluster-reset --cluster-reset-restore-path=" + found.place();
            if (!isDryRun) {
                throw new SnapshotOperationFailed("stop this server and all others, then run: %s %s"
                        .formatted(spec.root().name(), command));
            }
            JsonNode seen = flags.inspect(found, err);
            SnapshotShowCommand.table(seen, out);
            out.println();
            out.println("Nothing was changed. To restore it, stop all servers and run:");
            out.println("  " + spec.root().name() + " " + command);
        }
        out.flush();
        return 0;
    }
}
