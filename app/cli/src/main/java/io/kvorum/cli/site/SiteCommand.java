package io.kvorum.cli.site;

import io.kvorum.cli.options.CommandGroup;
import io.kvorum.cli.options.OutputFormat;
import io.kvorum.cli.options.TextTable;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.model.OperatorError;
import io.kvorum.server.config.SiteOptions;
import io.kvorum.server.site.SiteSettingsRoutes;
import io.kvorum.site.UpgradePlanner;
import io.kvorum.status.StatusJson;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code site}: shows and changes the site's settings, and lists sites. */
@Command(
        name = "site",
        mixinStandardHelpOptions = true,
        description = "Show and change the settings of all servers, or list the sites in a backup target.",
        subcommands = {SiteCommand.Get.class, SiteCommand.Assign.class, SiteListCommand.class})
public final class SiteCommand extends CommandGroup {
    @Command(
            name = "get",
            mixinStandardHelpOptions = true,
            description =
                    "Show the site-wide settings of this server, and where each value comes from. Secrets are hidden.")
    static final class Get implements Runnable {
        @Spec
        private CommandSpec spec;

        @Mixin
        private ServerFlags server;

        @Option(
                names = {"-o", "--output"},
                paramLabel = "FORMAT",
                defaultValue = "table",
                description = "Output format: table, json or yaml.")
        private String output;

        @Parameters(paramLabel = "KEY", description = "Show only these settings.")
        private List<String> keys = new ArrayList<>();

        @Override
        public void run() {
            OutputFormat format = OutputFormat.of(output);
            List<SiteOptions.Setting> all = server.send(
                            ServerRequest.get(SiteSettingsRoutes.PATH), SiteSettingsRoutes.Listing.class)
                    .settings();
            keys.stream()
                    .filter(key ->
                            all.stream().noneMatch(setting -> setting.key().equals(key)))
                    .findFirst()
                    .ifPresent(key -> {
                        throw new OperatorError(
                                "%s is not a site-wide setting; k3s site get lists them".formatted(key));
                    });
            List<SiteOptions.Setting> shown = all.stream()
                    .filter(setting -> keys.isEmpty() || keys.contains(setting.key()))
                    .toList();
            PrintWriter out = spec.commandLine().getOut();
            out.println(
                    format == OutputFormat.TABLE
                            ? TextTable.of(
                                    List.of("KEY", "SOURCE", "VALUE"),
                                    shown.stream()
                                            .map(each -> List.of(each.key(), each.source(), each.value()))
                                            .toList())
                            : format.text(StatusJson.tree(shown)));
            out.flush();
        }
    }

    @Command(
            name = "set",
            mixinStandardHelpOptions = true,
            description =
                    "Change settings on all servers, which restart one at a time. The change is reverted if the site gets worse.")
    static final class Assign implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Mixin
        private ServerFlags server;

        @Option(names = "--dry-run", description = "Check the values, and show the order of the nodes.")
        private boolean isDryRun;

        @Option(names = "--no-wait", description = "Exit when the change has started.")
        private boolean isDetached;

        @Parameters(
                paramLabel = "KEY=VALUE",
                arity = "1..*",
                description = "An empty value selects the default. Repeat a key to give it several values.")
        private List<String> assignments = new ArrayList<>();

        @Override
        public Integer call() throws InterruptedException {
            UpgradePlanner.Plan plan = server.send(
                    ServerRequest.post(SiteSettingsRoutes.PATH, new SiteSettingsRoutes.Request(assignments, isDryRun)),
                    UpgradePlanner.Plan.class);
            return new RolloutView(server, spec.commandLine().getOut()).show(plan, !isDetached);
        }
    }
}
