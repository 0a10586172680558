package io.kvorum.cli.snapshot;

import io.kvorum.cli.options.CommandGroup;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code etcd-snapshot}: backs up and restores the datastore. */
@Command(
        name = "etcd-snapshot",
        mixinStandardHelpOptions = true,
        description =
                "Save, list, verify and delete snapshots. A snapshot contains all cluster state, but no volume data.",
        footer = {
            "",
            "To restore a snapshot, stop all servers and run this on one of them:",
            "  k3s server --cluster-reset --cluster-reset-restore-path=NAME",
            "The command prints the next steps when it finishes."
        })
public final class SnapshotCommand extends CommandGroup {
    /** The subcommands. */
    public static final List<Class<?>> BELOW = List.of(
            SnapshotSaveCommand.class,
            SnapshotListCommand.class,
            SnapshotDeleteCommand.class,
            SnapshotPruneCommand.class,
            SnapshotVerifyCommand.class,
            SnapshotShowCommand.class,
            SnapshotDiffCommand.class,
            SnapshotRestoreCommand.class);
}
