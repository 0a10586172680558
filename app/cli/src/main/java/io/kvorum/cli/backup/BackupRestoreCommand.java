package io.kvorum.cli.backup;

import io.kvorum.backups.OfflineTarget;
import io.kvorum.backups.restore.RestoreOrder;
import io.kvorum.backups.restore.Restores;
import io.kvorum.backups.restore.SitePlan;
import io.kvorum.cli.options.NodeSettings;
import io.kvorum.cli.snapshot.BundleEncryptionFlags;
import io.kvorum.cli.snapshot.SnapshotS3Flags;
import io.kvorum.model.OperatorError;
import io.kvorum.server.host.Logging;
import io.kvorum.server.store.BundleRestore;
import io.kvorum.server.store.SiteRestore;
import io.kvorum.snapshots.restore.Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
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
            "Restore claims (--claim) or a node's volumes (--node) into the running cluster. The kept data of a deleted claim is preferred to an older backup.",
            "Without these flags, restore the whole site on this host from its own backups, from --backup-target or from a file, and then start the server."
        })
final class BackupRestoreCommand implements Callable<Integer> {
    private static final String UNCHANGED = "Nothing was changed.";
    private static final String DRILL_STEPS = """
            The drill is prepared. Start this server; k3s status shows the volumes that still wait.
            It only reads the target, sends no notifications, and takes no virtual IP. Its pods cannot connect to other hosts,
            and those with a network volume do not start. It cannot reach the site's nodes, and reports them as not ready.""";

    @Mixin
    private BackupFlags flags;

    @Mixin
    private SnapshotS3Flags s3 = new SnapshotS3Flags();

    @Mixin
    private BundleEncryptionFlags seal;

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

    @Option(
            names = "--drill",
            description =
                    "For a site: restore a copy that only reads the target, and does not disturb the running site.")
    private boolean isDrill;

    @Option(
            names = "--allow-live",
            description = "For a site: use each volume's newest copy, even if it may be inconsistent.")
    private boolean allowsLive;

    @Option(names = "--cancel", description = "Cancel the restores that still wait for their data.")
    private boolean cancels;

    @Option(names = "--dry-run", description = "Show the plan without changing anything.")
    private boolean isDryRun;

    @Parameters(
            paramLabel = "NAME",
            arity = "0..1",
            defaultValue = "",
            description = "Backup or kept data to restore (default: the newest), or a snapshot or bundle file.")
    private String name;

    @Override
    public Integer call() {
        BackupOutput output = flags.output();
        boolean isForVolumes = !claims.isEmpty() || node != null || !toNode.isEmpty() || !toClaim.isEmpty();
        if (cancels) {
            flags.require(!isForVolumes && !isDryRun, "--cancel applies to all restores, and has no dry run");
            return output.restores(flags.send("cancel", ""), "These restores are cancelled.");
        }
        if (!isForVolumes && !flags.namesTarget() && namesFile()) {
            return restoreFile(Path.of(name).toAbsolutePath());
        }
        if (!isForVolumes) {
            boolean hadDrill = host().hasDrill();
            var order = new SitePlan.Order(
                    name, nodes, replaces || hadDrill, allowsLive, resets && !isDrill && !hadDrill, isDrill);
            return output.restores(
                    flags.offline(s3, target -> restoreSite(target, order)), isDryRun ? UNCHANGED : nextSteps(order));
        }
        flags.require(
                nodes.isEmpty() && !resets && !isDrill && !allowsLive,
                "--map, --cluster-reset, --drill and --allow-live apply only to a whole site");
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

    private boolean namesFile() {
        return !name.isEmpty() && (name.contains("/") || Files.exists(Path.of(name)) || !flags.hasDefaultBackups());
    }

    private String nextSteps(SitePlan.Order order) {
        return isDrill
                ? DRILL_STEPS
                : """
            The cluster is restored. Start this server, and join the other hosts as usual.
            The server then restores the volumes; k3s status shows those that still wait.
            %s
            For each host that will not return, run: kubectl delete node NAME""".formatted(
                                order.waitsForNodes()
                                        ? "A volume waits until its node returns or is deleted."
                                        : "Without --map, the volumes of a node that is not Ready %d s after the start move to another node."
                                                .formatted(Restores.NODE_WAIT.toSeconds()));
    }

    private JsonNode restoreSite(OfflineTarget target, SitePlan.Order order) throws IOException, InterruptedException {
        SiteRestore restore = host();
        SitePlan plan = target.plan(order);
        BackupOutput output = flags.output();
        output.progress("using the backup %s of %s"
                .formatted(plan.backup().name(), plan.backup().time()));
        plan.notes().forEach(output::progress);
        if (!isDryRun) {
            restore.checkHost(resets);
            if (!isDrill) {
                SiteRestore.requireStopped(plan.backup());
                restore.keepRevocations(target, plan, output::progress);
            }
            plan.requests().forEach(request -> output.progress(request.planLine()));
            restore.run(
                    target.download(plan, flags.namesToken()), flags.target(), s3.given(), isDrill, output::progress);
        }
        return OfflineTarget.describe(plan);
    }

    /** A snapshot or bundle has no volume data. */
    private int restoreFile(Path file) {
        if (!Files.isRegularFile(file)) {
            throw new OperatorError(
                    "there is no file %s; for the name of a backup, also set --claim, --node or --backup-target"
                            .formatted(file));
        }
        flags.require(
                nodes.isEmpty() && !isDrill && !allowsLive && !replaces,
                "--map, --drill, --allow-live and --replace apply only to a backup in a target");
        flags.require(!isDryRun, "to inspect a file, run k3s etcd-snapshot restore --dry-run");
        try {
            host().checkHost(resets);
        } catch (IOException e) {
            throw new OperatorError(String.valueOf(e.getMessage()), e);
        }
        Logging.start(false);
        BackupOutput output = flags.output();
        var restore = new BundleRestore(NodeSettings.CONFIG_FILE, flags.dataDir(), System.getenv());
        output.progress(
                new Bundle(file).isOne()
                        ? restore.run(file, seal.toOpen(), InstantSource.system(), output::progress)
                        : restore.runSnapshot(file, flags.token(), output::progress));
        return 0;
    }

    private SiteRestore host() {
        return new SiteRestore(NodeSettings.CONFIG_FILE, flags.dataDir(), System.getenv());
    }
}
