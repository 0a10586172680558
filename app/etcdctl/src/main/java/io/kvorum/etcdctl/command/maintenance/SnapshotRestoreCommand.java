package io.kvorum.etcdctl.command.maintenance;

import io.kvorum.etcdctl.command.base.Subcommand;
import io.kvorum.etcdctl.session.Failure;
import io.kvorum.etcdctl.session.Session;
import picocli.CommandLine.Command;

/** The command {@code snapshot restore}: restores an etcd member snapshot to an etcd directory. */
@Command(
        name = "restore",
        customSynopsis = "snapshot restore <filename> [options]",
        description = "Restores an etcd member snapshot to an etcd directory")
public final class SnapshotRestoreCommand extends Subcommand {
    public SnapshotRestoreCommand(Session session) {
        super(session);
    }

    @Override
    public void act() {
        demand(arguments().size() == 1, "snapshot restore requires exactly one argument");
        throw new Failure(
                Failure.Code.BAD_FEATURE,
                ("the bundled etcdctl does not create data directories. To restore this cluster, stop all "
                                        + "servers, run `kvorum server --cluster-reset --cluster-reset-restore-path=%s` on one of them, "
                                        + "and join the")
                                .formatted(argument(0))
                        + " others again with empty data directories. For a standalone etcd, use `etcdutl snapshot restore`.");
    }
}
