package io.kvorum.server.store;

import io.kvorum.controlplane.DataDirectoryLock;
import io.kvorum.datastore.ClusterReset;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.membership.succession.Departure;
import io.kvorum.model.OperatorError;
import io.kvorum.raft.MemberDamaged;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.site.SiteSettingsFile;
import io.kvorum.snapshots.restore.RestoreReport;
import io.kvorum.snapshots.restore.RestoredNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Runs a {@link ClusterReset} with a server's configuration while it holds the lock of the data directory. Stateless. */
public final class ServerReset {
    private ServerReset() {}

    /** See {@link ClusterReset#run}. */
    public static String run(ServerConfig config, InstantSource clock, Consumer<String> notes) {
        return run(config, clock, notes, notes);
    }

    /** Omits the manual steps for nodes and volumes. */
    static void runWithoutReport(ServerConfig config, InstantSource clock, Consumer<String> notes) {
        var _ = run(config, clock, notes, _ -> {});
    }

    private static String run(
            ServerConfig config, InstantSource clock, Consumer<String> notes, Consumer<String> report) {
        try (var _ = DataDirectoryLock.take(config.dataDir())) {
            return reset(config, clock, notes, report);
        } catch (IOException e) {
            throw new UncheckedIOException("cluster reset failed", e);
        } catch (MemberDamaged | OperatorError e) {
            MemberDamaged damage = MemberDamaged.in(e).orElseThrow(() -> e);
            throw config.storeGuard(clock).refusal(String.valueOf(damage.getMessage()));
        }
    }

    private static String reset(
            ServerConfig config, InstantSource clock, Consumer<String> notes, Consumer<String> report) {
        Path directory = StoreOrigin.storeDirectory(config.serverDirectory());
        var nodes = new RestoredNodes(directory);
        nodes.beforeReset();
        try {
            var request = new ClusterReset.Request(
                    config.recovery().snapshot(),
                    config.snapshots(),
                    () -> EtcdMembershipReset.run(config, clock),
                    config.backups().isDrill() ? (_, _) -> {} : new RunningQuorum(config));
            String message = ClusterReset.run(config.datastoreSettings(), request, clock, notes);
            Departure.clear(config.serverDirectory());
            RestoreReport restored = RestoreReport.read(directory);
            if (config.recovery().snapshot() != null) {
                adoptRanges(config, restored.addressRanges(), notes);
            }
            restored.lines(config.node().name()).forEach(report);
            return message;
        } finally {
            if (!nodes.isPending()) {
                nodes.cancel();
            }
        }
    }

    /** With the default ranges, pods would reach neither the API nor other nodes. */
    private static void adoptRanges(ServerConfig config, Map<String, List<String>> ranges, Consumer<String> notes) {
        SiteSettingsFile.inherit(config.serverDirectory(), ranges);
        ranges.forEach(
                (flag, values) -> notes.accept("the cluster has --%s %s, which applies unless this server sets the flag"
                        .formatted(flag, String.join(",", values))));
    }
}
