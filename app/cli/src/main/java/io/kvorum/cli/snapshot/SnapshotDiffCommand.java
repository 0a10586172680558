package io.kvorum.cli.snapshot;

import io.kvorum.snapshots.restore.LocalSnapshots;
import io.kvorum.snapshots.restore.ResolvedSnapshot;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code etcd-snapshot diff}: exits with code 0 if both snapshots have the same content, and 1 otherwise. */
@Command(
        name = "diff",
        mixinStandardHelpOptions = true,
        description = "Show the keys that differ between two snapshots. Works without a running server.")
final class SnapshotDiffCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private SnapshotFlags flags;

    @Parameters(index = "0", paramLabel = "EARLIER")
    private String earlier;

    @Parameters(index = "1", paramLabel = "LATER")
    private String later;

    @Override
    public Integer call() {
        PrintWriter err = spec.commandLine().getErr();
        LocalSnapshots.Difference found;
        try (ResolvedSnapshot before = flags.find(earlier, err);
                ResolvedSnapshot after = flags.find(later, err)) {
            found = flags.local(err).difference(before.file(), after.file());
        }
        PrintWriter out = spec.commandLine().getOut();
        found.added().forEach(key -> out.println("+ " + key));
        found.changed().forEach(key -> out.println("~ " + key));
        found.removed().forEach(key -> out.println("- " + key));
        out.flush();
        return found.added().isEmpty()
                        && found.changed().isEmpty()
                        && found.removed().isEmpty()
                ? 0
                : 1;
    }
}
