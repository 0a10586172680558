package io.kvorum.cli.site;

import io.kvorum.backups.SiteListing;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.cli.options.NodeSettings;
import io.kvorum.cli.options.OutputFormat;
import io.kvorum.cli.options.TextTable;
import io.kvorum.cli.snapshot.SnapshotS3Flags;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.OperatorError;
import io.kvorum.server.config.ConfigurationFiles;
import io.kvorum.server.config.SnapshotSettingsReader;
import io.kvorum.server.host.Logging;
import io.kvorum.snapshots.S3Options;
import io.kvorum.status.SiteSummary;
import io.kvorum.status.StatusJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code site list}: reads the summaries that sites write beside their backups. It needs no server and no token. */
@Command(
        name = "list",
        aliases = "ls",
        mixinStandardHelpOptions = true,
        description = "List the sites that use a bucket or directory for backups, the worst and the silent ones first.")
final class SiteListCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private SnapshotS3Flags s3 = new SnapshotS3Flags();

    @Option(
            names = "--backup-target",
            paramLabel = "TARGET",
            defaultValue = "",
            description =
                    "s3://BUCKET/FOLDER or an absolute path: a site's target, or the parent of the sites' targets.")
    private String flagged;

    @Parameters(paramLabel = "TARGET", arity = "0..1", defaultValue = "", description = "The same as --backup-target.")
    private String positional;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            defaultValue = "table",
            description = "Output format: table, json or yaml.")
    private String output;

    @Override
    public Integer call() throws InterruptedException {
        OutputFormat format = OutputFormat.of(output);
        if (flagged.isEmpty() == positional.isEmpty() || (flagged + positional).equals("peers")) {
            throw new ParameterException(spec.commandLine(), "name one target: s3://BUCKET/FOLDER or an absolute path");
        }
        Logging.start(false);
        Instant now = InstantSource.system().instant();
        SiteListing listing;
        try {
            S3Options options = SnapshotSettingsReader.s3(
                            new ConfigurationFiles(NodeSettings.CONFIG_FILE), null, System.getenv())
                    .under(S3Options.of(s3.given()));
            listing = SiteListing.read(new BackupTarget(flagged + positional), options, now);
        } catch (IOException | EnvironmentFailed | IllegalArgumentException e) {
            throw new OperatorError(String.valueOf(e.getMessage()), e);
        }
        PrintWriter out = spec.commandLine().getOut();
        out.println(
                format == OutputFormat.TABLE
                        ? TextTable.of(
                                List.of(
                                        "SITE",
                                        "HEALTH",
                                        "SEEN",
                                        "NODES",
                                        "FAILOVER",
                                        "BACKUP",
                                        "VOLUMES",
                                        "VERSION",
                                        "PROBLEMS"),
                                listing.sites().stream()
                                        .map(site -> row(site, now))
                                        .toList())
                        : format.text(StatusJson.tree(listing.sites())));
        out.flush();
        return 0;
    }

    private static List<String> row(SiteSummary site, Instant now) {
        return List.of(
                site.site(),
                site.health(),
                age(site.time(), now),
                site.readyNodes() + "/" + site.nodes(),
                site.failover() == null
                        ? "-"
                        : site.failover().surviving() + "/" + site.failover().total(),
                age(site.lastBackup(), now),
                age(site.oldestVolumeBackup(), now),
                site.version(),
                String.join(",", site.problems()));
    }

    private static String age(@Nullable Instant time, Instant now) {
        if (time == null) {
            return "-";
        }
        Duration age = Duration.between(time, now);
        return age.toHours() < 0
                ? "future"
                : age.toDays() >= 2
                        ? age.toDays() + "d"
                        : age.toHours() >= 2 ? age.toHours() + "h" : Math.max(0, age.toMinutes()) + "m";
    }
}
