package io.kvorum.etcdctl.command.maintenance;

import io.etcd.jetcd.api.DefragmentRequest;
import io.grpc.StatusRuntimeException;
import io.kvorum.etcdctl.command.base.Subcommand;
import io.kvorum.etcdctl.session.Failure;
import io.kvorum.etcdctl.session.Session;
import io.kvorum.etcdctl.wire.EtcdConnection;
import io.kvorum.etcdctl.wire.Failures;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code defrag}: defragments one member at a time. */
@Command(
        name = "defrag",
        customSynopsis = "defrag",
        description = "Defragments the storage of the etcd members with given endpoints")
public final class DefragCommand extends Subcommand {
    @Option(
            names = "--cluster",
            arity = "0..1",
            fallbackValue = "true",
            description = "use all endpoints from the cluster member list")
    private boolean cluster;

    @Option(names = "--data-dir", description = "a data directory not in use (not supported)")
    private String dataDir = "";

    public DefragCommand(Session session) {
        super(session);
    }

    @Override
    public void act() {
        if (!dataDir.isEmpty()) {
            throw new Failure(
                    Failure.Code.BAD_FEATURE, "the bundled etcdctl defragments running members only: drop --data-dir");
        }
        boolean failed = false;
        for (String endpoint : EndpointSet.of(this, cluster)) {
            try (EtcdConnection wire = session.connect(List.of(endpoint))) {
                var _ = wire.write(channel -> maintenance(channel).defragment(DefragmentRequest.getDefaultInstance()));
                session.out().println("Finished defragmenting etcd member[" + endpoint + "]");
            } catch (StatusRuntimeException e) {
                failed = true;
                session.err()
                        .println("Failed to defragment etcd member[%s] (%s)".formatted(endpoint, Failures.text(e)));
            }
        }
        if (failed) {
            throw Failure.silent(Failure.Code.ERROR.number());
        }
    }
}
