package io.kvorum.cli.snapshot;

import io.kvorum.cli.options.OutputFormat;
import io.kvorum.snapshots.restore.LocalSnapshots;
import io.kvorum.snapshots.restore.ResolvedSnapshot;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code etcd-snapshot verify}: verifies a snapshot without a server. */
@Command(
        name = "verify",
        mixinStandardHelpOptions = true,
        description = {
            "Verify a snapshot's checksum, pages and records, and check the token. Works without a running server.",
            "Exits with code 1 if the snapshot is corrupt or does not match the given token or this host's token."
        })
final class SnapshotVerifyCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private SnapshotFlags flags;

    @Mixin
    private OutputFlag output;

    @Parameters(paramLabel = "SNAPSHOT", description = "Snapshot file, name, name prefix or date.")
    private String snapshot;

    @Override
    public Integer call() {
        OutputFormat chosen = output.format();
        PrintWriter err = spec.commandLine().getErr();
        PrintWriter out = spec.commandLine().getOut();
        JsonNode seen;
        try (ResolvedSnapshot found = flags.find(snapshot, err)) {
            seen = flags.inspect(found, err);
            switch (chosen) {
                case TABLE -> {
                    out.println("%s is intact.".formatted(found.file().getFileName()));
                    SnapshotShowCommand.table(seen, out);
                }
                case JSON, YAML -> out.println(chosen.text(seen));
            }
        }
        out.flush();
        return seen.path("token").asString("").startsWith(LocalSnapshots.UNFIT) ? 1 : 0;
    }
}
