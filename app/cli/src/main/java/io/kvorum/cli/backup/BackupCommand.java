package io.kvorum.cli.backup;

import io.kvorum.backups.BackupListing;
import io.kvorum.backups.restore.RestoreOrder;
import io.kvorum.cli.options.CommandGroup;
import io.kvorum.cli.snapshot.SnapshotS3Flags;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code backup}: backs up and restores the whole site. */
@Command(
        name = "backup",
        mixinStandardHelpOptions = true,
        description =
                "Save, list, restore, verify and prune backups, which contain the cluster state and the data of local-path volumes.",
        footer = {
            "",
            "By default, volumes are backed up to the servers' disks. To restore a site on a new host:",
            "  k3s backup restore --backup-target TARGET --token TOKEN"
        },
        subcommands = {
            BackupCommand.Save.class,
            BackupCommand.ListBackups.class,
            BackupRestoreCommand.class,
            BackupCommand.Verify.class,
            BackupCommand.Prune.class,
            BackupCommand.Erase.class,
            BackupCommand.ExternalCopies.class,
            BackupCommand.ConfirmToken.class,
            BackupCommand.ConfirmLoss.class
        })
public final class BackupCommand extends CommandGroup {
    @Command(name = "save", mixinStandardHelpOptions = true, description = "Save a backup to each target.")
    static final class Save implements Callable<Integer> {
        @Mixin
        private BackupFlags flags;

        @Option(
                names = "--name",
                paramLabel = "NAME",
                defaultValue = "on-demand",
                description = "Prefix of the backup's name.")
        private String name;

        @Override
        public Integer call() {
            return flags.output().backups(flags.send("save", name), true);
        }
    }

    @Command(
            name = "list",
            aliases = "ls",
            mixinStandardHelpOptions = true,
            description =
                    "List the backups, or the volumes of one. With --backup-target and a token, it needs no server.")
    static final class ListBackups implements Callable<Integer> {
        @Mixin
        private BackupFlags flags;

        @Mixin
        private SnapshotS3Flags s3 = new SnapshotS3Flags();

        @Option(names = "--hidden", description = "List the pruned backups, which can be restored by name for 14 days.")
        private boolean listsHidden;

        @Option(names = "--deleted", description = "List the deleted and replaced data that the nodes keep for 7 days.")
        private boolean listsDeleted;

        @Parameters(
                paramLabel = "NAME",
                arity = "0..1",
                defaultValue = "",
                description = "Backup whose volumes to list.")
        private String name;

        @Override
        public Integer call() {
            if (listsDeleted) {
                flags.require(
                        name.isEmpty() && !listsHidden && !flags.namesTarget(),
                        "--deleted takes no name, target or --hidden");
                return flags.output().deleted(flags.send("list-deleted", ""), "");
            }
            return flags.output()
                    .backups(
                            flags.namesTargetAndToken()
                                    ? flags.offline(
                                            s3,
                                            target -> target.list(
                                                    new BackupListing(name, listsHidden), flags.output()::progress))
                                    : flags.send(listsHidden ? "list-hidden" : "list", name),
                            !name.isEmpty());
        }
    }

    @Command(
            name = "verify",
            mixinStandardHelpOptions = true,
            description = "Download, decrypt and check all data of a backup.")
    static final class Verify implements Callable<Integer> {
        @Mixin
        private BackupFlags flags;

        @Parameters(
                paramLabel = "NAME",
                arity = "0..1",
                defaultValue = "",
                description = "Backup to verify (default: the newest).")
        private String name;

        @Override
        public Integer call() {
            JsonNode result = flags.send("verify", name);
            return flags.output().sentences(result, result.path("problems").isEmpty() ? "is intact" : "was checked");
        }
    }

    @Command(
            name = "prune",
            mixinStandardHelpOptions = true,
            description =
                    "Hide the backups beyond the retention for 14 days, or with a name or --retention delete backups at once. Free unused space.")
    static final class Prune implements Callable<Integer> {
        @Mixin
        private BackupFlags flags;

        @Option(
                names = {"--retention", "--backup-retention"},
                paramLabel = "COUNT",
                description =
                        "Keep this number of scheduled backups, and of on-demand ones, and delete all others at once, including weekly and monthly ones.")
        private @Nullable Integer retention;

        @Option(
                names = "--other-writers",
                description =
                        "Hide the backups that another copy of this cluster has saved meanwhile. They are deleted after 14 days.")
        private boolean ofOtherWriters;

        @Option(names = "--dry-run", description = "Show what would be hidden or deleted.")
        private boolean isDryRun;

        @Parameters(paramLabel = "NAME", arity = "0..1", defaultValue = "", description = "Backup to delete.")
        private String name;

        @Override
        public Integer call() {
            flags.require(retention == null || retention >= 0, "--retention must not be negative");
            flags.require(
                    !ofOtherWriters || (retention == null && name.isEmpty()),
                    "--other-writers takes no name or retention");
            return flags.output()
                    .pruned(
                            flags.send(
                                    ofOtherWriters ? "prune-other-writers" : "prune", name, isDryRun, retention, null),
                            isDryRun);
        }
    }

    /** Prints a line for each volume that has a backup outside the cluster. The uninstall script reads them. */
    @Command(name = "external-copies", mixinStandardHelpOptions = true, hidden = true)
    static final class ExternalCopies implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Mixin
        private BackupFlags flags;

        @Override
        public Integer call() {
            PrintWriter out = spec.commandLine().getOut();
            for (JsonNode volume : flags.send("external-copies", "").path("volumes")) {
                out.printf(
                        "%s %s %s%n",
                        volume.path("name").asString(),
                        volume.path("position").asString(),
                        volume.path("path").asString());
            }
            out.flush();
            return 0;
        }
    }

    @Command(
            name = "erase",
            mixinStandardHelpOptions = true,
            description = "Erase the kept data of a deleted claim now. This cannot be undone.")
    static final class Erase implements Callable<Integer> {
        @Mixin
        private BackupFlags flags;

        @Option(
                names = "--claim",
                paramLabel = "NAMESPACE/NAME",
                required = true,
                description = "Claim whose data to erase. Repeatable.")
        private List<String> claims = new ArrayList<>();

        @Option(names = "--backups", description = "Also erase the claim's data from all backups in all targets.")
        private boolean erasesBackups;

        @Option(names = "--dry-run", description = "Show what would be erased.")
        private boolean isDryRun;

        @Override
        public Integer call() {
            flags.require(!flags.namesTarget(), "erase applies to all targets");
            RestoreOrder order = flags.parsed(() -> new RestoreOrder("", claims, "", "", "", false));
            return flags.output()
                    .deleted(
                            flags.send(erasesBackups ? "erase-with-backups" : "erase", "", isDryRun, null, order),
                            isDryRun ? "Nothing was changed." : "The listed data was erased.");
        }
    }

    @Command(
            name = "confirm-token",
            mixinStandardHelpOptions = true,
            description =
                    "Check the copy of the token that is stored away from the site. Until then, backups to a disk or bucket are incomplete.")
    static final class ConfirmToken implements Callable<Integer> {
        @Mixin
        private BackupFlags flags;

        @Override
        public Integer call() {
            flags.requireCurrentToken();
            return flags.output().done(flags.send("confirm-token", ""), "The copy of the token is current.");
        }
    }

    @Command(
            name = "confirm-loss",
            mixinStandardHelpOptions = true,
            description =
                    "Confirm that claims were emptied, replaced or deleted on purpose, so that their last copies expire.")
    static final class ConfirmLoss implements Callable<Integer> {
        @Mixin
        private BackupFlags flags;

        @Parameters(paramLabel = "NAMESPACE/NAME", arity = "1..*", description = "Claims.")
        private List<String> claims = new ArrayList<>();

        @Override
        public Integer call() {
            RestoreOrder order = flags.parsed(() -> new RestoreOrder("", claims, "", "", "", false));
            return flags.output()
                    .done(
                            flags.send("confirm-loss", "", false, null, order),
                            "The retention applies to the last copies again.");
        }
    }
}
