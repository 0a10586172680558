package io.kvorum.cli.status;

import io.kvorum.cli.options.CommandGroup;
import io.kvorum.cli.options.NodeSettings;
import io.kvorum.cli.options.OutputFormat;
import io.kvorum.cli.options.TextTable;
import io.kvorum.cli.site.ServerFlags;
import io.kvorum.model.OperatorError;
import io.kvorum.server.VolumeStartup;
import io.kvorum.server.host.Logging;
import io.kvorum.volumes.VolumeClient;
import io.kvorum.volumes.VolumeStatus;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code volume}: shows and operates replicated volumes. */
@Command(
        name = "volume",
        mixinStandardHelpOptions = true,
        description = "List, verify and recover replicated volumes, or migrate a claim to one.",
        subcommands = {
            VolumeCommand.ListVolumes.class,
            VolumeCommand.Verify.class,
            VolumeCommand.Promote.class,
            VolumeCommand.Migrate.class,
            VolumeCommand.CheckHost.class
        })
public final class VolumeCommand extends CommandGroup {
    private static final String CLAIM = "The claim as NAMESPACE/NAME, or its PersistentVolume";

    /** The options of all subcommands. */
    abstract static class Operation implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Mixin
        private ServerFlags server;

        @Override
        public Integer call() throws InterruptedException {
            Logging.start(false);
            run(
                    new VolumeClient(server.serverDirectory(), server.url()),
                    spec.commandLine().getOut());
            return 0;
        }

        abstract void run(VolumeClient client, PrintWriter out) throws InterruptedException;
    }

    /** {@code volume list}. */
    @Command(
            name = "list",
            aliases = "ls",
            mixinStandardHelpOptions = true,
            description = "Show each replicated volume's copies and their progress.")
    static final class ListVolumes extends Operation {
        @Option(
                names = {"-o", "--output"},
                description = "Output format: table, json or yaml")
        private String output = "";

        @Override
        void run(VolumeClient client, PrintWriter out) {
            OutputFormat format = OutputFormat.of(output);
            JsonNode volumes = client.call("list", Map.of(), JsonNode.class);
            if (format != OutputFormat.TABLE || volumes.isEmpty()) {
                out.println(format == OutputFormat.TABLE ? "No replicated volumes." : format.text(volumes));
                return;
            }
            List<List<String>> rows = new ArrayList<>(List.of(List.of("CLAIM", "SIZE", "STATE", "COPIES", "MESSAGE")));
            for (VolumeStatus volume : VolumeStatus.read(volumes)) {
                rows.add(List.of(
                        volume.claim().isEmpty() ? volume.name() : volume.claim(),
                        StatusText.size(volume.sizeBytes()),
                        volume.state(),
                        volume.copies().stream()
                                .map(VolumeStatus.CopyStatus::describe)
                                .collect(Collectors.joining(", ")),
                        volume.message()));
            }
            TextTable.lines(rows).forEach(out::println);
        }
    }

    /** {@code volume verify}. */
    @Command(
            name = "verify",
            mixinStandardHelpOptions = true,
            description = "Start comparing the two copies of a volume.")
    static final class Verify extends Operation {
        @Parameters(paramLabel = "CLAIM", description = CLAIM)
        private String claim = "";

        @Override
        void run(VolumeClient client, PrintWriter out) {
            out.println(client.call("verify", Map.of("volume", claim), String.class));
        }
    }

    /** {@code volume promote}. */
    @Command(
            name = "promote",
            mixinStandardHelpOptions = true,
            description = "Start an unavailable volume from one copy, and discard the other. This can lose writes.")
    static final class Promote extends Operation {
        @Parameters(paramLabel = "CLAIM", description = CLAIM)
        private String claim = "";

        @Option(names = "--node", required = true, description = "Node with the copy to keep")
        private String node = "";

        @Option(
                names = "--accept-data-loss",
                description = "Proceed; without this, the command only states the possible loss")
        private boolean acceptsLoss;

        @Override
        void run(VolumeClient client, PrintWriter out) {
            out.println(client.call(
                    "promote",
                    Map.of("volume", claim, "node", node, "acceptDataLoss", Boolean.toString(acceptsLoss)),
                    String.class));
        }
    }

    /** {@code volume migrate}. */
    @Command(
            name = "migrate",
            mixinStandardHelpOptions = true,
            description =
                    "Move a local-path claim to a replicated volume. Its pods are stopped while the data is copied.")
    static final class Migrate extends Operation {
        private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
        private static final Duration DEADLINE = Duration.ofDays(1);

        @Parameters(paramLabel = "CLAIM", description = CLAIM)
        private String claim = "";

        @Option(names = "--storage-class", description = "New StorageClass (default: ${DEFAULT-VALUE})")
        private String storageClass = "replicated";

        @Override
        void run(VolumeClient client, PrintWriter out) throws InterruptedException {
            String previous = client.call("migrate", Map.of("volume", claim, "class", storageClass), String.class);
            out.println("Migrating " + claim + ". The cluster continues if this command is interrupted.");
            long start = System.nanoTime();
            while (!client.call("migrated", Map.of("volume", previous), Boolean.class)) {
                if (System.nanoTime() - start > DEADLINE.toNanos()) {
                    throw new OperatorError("the migration has not finished; see k3s volume list");
                }
                Thread.sleep(POLL_INTERVAL);
            }
            out.printf(
                    "Done. Set storageClassName: %s in the claim's manifest. The previous data is kept; to delete it, run:%n",
                    storageClass);
            out.printf(
                    "  kubectl patch pv %s -p '{\"spec\":{\"persistentVolumeReclaimPolicy\":\"Delete\"}}'%n", previous);
        }
    }

    /** {@code volume check-host}, which the uninstall script runs. */
    @Command(
            name = "check-host",
            mixinStandardHelpOptions = true,
            description = "Fail if this host may have the only current copy of a volume. Needs no server.")
    static final class CheckHost implements Callable<Integer> {
        @Option(
                names = {"-d", "--data-dir"},
                defaultValue = NodeSettings.DATA_DIR,
                description = "Data directory (default: ${DEFAULT-VALUE})")
        private Path dataDirectory;

        @Override
        public Integer call() throws IOException {
            Logging.start(false);
            List<String> volumes = VolumeStartup.irreplaceableCopies(dataDirectory);
            if (!volumes.isEmpty()) {
                throw new OperatorError(
                        "this host may have the only current copy of %s; wait until k3s volume list shows Healthy"
                                .formatted(String.join(", ", volumes)));
            }
            return 0;
        }
    }
}
