package io.kvorum.cli.backup;

import io.kvorum.backups.OfflineTarget;
import io.kvorum.backups.restore.RestoreOrder;
import io.kvorum.backups.restore.Restores;
import io.kvorum.backups.restore.SitePlan;
import io.kvorum.cli.options.NodeSettings;
import io.kvorum.cli.snapshot.SnapshotS3Flags;
import io.kvorum.server.store.SiteRestore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** {@code backup restore}: restores volumes into the running cluster, or the whole site on this host. */
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        description = {
            "Restore claims (--claim) or a node's volumes (--node) into the running cluster.",
            "Without these flags, restore the whole site on this host from --backup-target, and then start the server."
        })
final class BackupRestoreCommand implements Callable<Integer> {
    private static final String UNCHANGED = "Nothing was changed.";
    private static final String NEXT_STEPS = """
            The cluster is restored. Start this server, and join the other hosts as usual.
            The server then restores the volumes; k3s status shows those that still wait.
            Without --map, the volumes of a node that is not Ready %d s after the start move to another node.
            For each host that will not return, run: kubectl delete node NAME""".formatted(Restores.NODE_WAIT.toSeconds());

    @Mixin
    private BackupFlags flags;

    @Mixin
    private SnapshotS3Flags s3 = new SnapshotS3Flags();

    @Option(names = "--claim", paramLabel = "NAMESPACE/NAME", description = "Restore this claim. Repeatable.")
    private List<String> claims = new ArrayList<>();

    @Option(
            names = "--node",
            paramLabel = "NODE",
            description = "Restore all volumes of this node; on another one if it is not Ready.")
    private @Nullable String node;

    @Option(names = "--to-node", paramLabel = "NODE", defaultValue = "", description = "Put the volumes on this node.")
    private String toNode;

    @Option(
            names = "--to-claim",
            paramLabel = "NAMESPACE/NAME",
            defaultValue = "",
            description = "Restore the claim under this name.")
    private String toClaim;

    @Option(
            names = "--map",
            paramLabel = "OLD=NEW",
            description = "For a site: wait for the node NEW, and put the volumes of OLD on it. Repeatable.")
    private Map<String, String> nodes = new TreeMap<>();

    @Option(names = "--replace", description = "Replace existing volume data, and restart the pods that use it.")
    private boolean replaces;

    @Option(names = "--cluster-reset", description = "For a site: replace the datastore that this host already has.")
    private boolean resets;

    @Option(names = "--cancel", description = "Cancel the restores that still wait for their data.")
    private boolean cancels;

    @Option(names = "--dry-run", description = "Show the plan without changing anything.")
    private boolean isDryRun;

    @Parameters(
            paramLabel = "NAME",
            arity = "0..1",
            defaultValue = "",
            description = "Backup to restore (default: the newest).")
    private String name;

    @Override
    public Integer call() {
        BackupOutput output = flags.output();
        boolean isForVolumes = !claims.isEmpty() || node != null || !toNode.isEmpty() || !toClaim.isEmpty();
        if (cancels) {
            flags.require(!isForVolumes && !isDryRun, "--cancel applies to all restores, and has no dry run");
            return output.restores(flags.send("cancel", ""), "These restores are cancelled.");
        }
        if (!isForVolumes) {
            return output.restores(flags.offline(s3, this::restoreSite), isDryRun ? UNCHANGED : NEXT_STEPS);
        }
        flags.require(nodes.isEmpty() && !resets, "--map and --cluster-reset apply only to a whole site");
        RestoreOrder order = flags.parsed(
                () -> new RestoreOrder(name, claims, Objects.requireNonNullElse(node, ""), toNode, toClaim, replaces));
        JsonNode result = flags.send("restore", name, isDryRun, null, order);
        return output.restores(
                result,
                isDryRun
                        ? UNCHANGED
                        : result.path("problems").isEmpty()
                                ? "The restore is complete."
                                : "The restore is not complete.");
    }

    private JsonNode restoreSite(OfflineTarget target) throws IOException, InterruptedException {
        SitePlan plan = target.plan(name, nodes, replaces);
        flags.output()
                .progress("using the backup %s of %s"
                        .formatted(plan.backup().name(), plan.backup().time()));
        if (!isDryRun) {
            var restore = new SiteRestore(NodeSettings.CONFIG_FILE, flags.dataDir(), System.getenv());
            restore.checkHost(resets);
            restore.run(target.download(plan), flags.target(), s3.given(), flags.output()::progress);
        }
        return OfflineTarget.describe(plan);
    }
}
