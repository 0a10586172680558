package io.kvorum.cli;

import io.kvorum.cli.doctor.ConfigurationReport;
import io.kvorum.server.config.NodeOptions;
import io.kvorum.server.config.Settings;
import io.kvorum.server.health.ConfigurationCheck;
import io.kvorum.server.node.Prerequisites;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

/** {@code check-config}: checks that this host can run pods, and lists the settings that have no effect. */
@Command(
        name = "check-config",
        mixinStandardHelpOptions = true,
        description = "Check this host and its K3s or Kvorum configuration.",
        footer = {
            "",
            "To check only a configuration that is not installed, append --config FILE,",
            "or server or agent with any flags."
        })
final class CheckConfigCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--prefer-bundled-bin",
            description = "Check the bundled binaries, as for a node started with this flag.")
    private boolean prefersBundledPrograms;

    @Unmatched
    private List<String> arguments = new ArrayList<>();

    @Override
    public Integer call() {
        List<Prerequisites.Finding> host = arguments.isEmpty() ? checkHost(ConfigurationReport.settings()) : List.of();
        host.forEach(finding -> print(finding.status(), finding.what(), finding.detail()));
        List<ConfigurationCheck.Finding> configuration =
                arguments.isEmpty() ? ConfigurationReport.ofThisHost() : ConfigurationReport.ofArguments(arguments);
        configuration.forEach(finding -> print(finding.result(), finding.subject(), finding.detail()));
        boolean isUnusable = host.stream().anyMatch(finding -> finding.status() == Prerequisites.Status.MISSING)
                || configuration.stream().anyMatch(ConfigurationCheck.Finding::stopsNode);
        return isUnusable ? 1 : 0;
    }

    private List<Prerequisites.Finding> checkHost(Settings settings) {
        return Prerequisites.ofThisHost(
                settings.get(NodeOptions.DATA_DIR),
                prefersBundledPrograms || settings.isOn(NodeOptions.PREFER_BUNDLED_BIN));
    }

    private void print(Enum<?> result, String subject, String detail) {
        spec.commandLine().getOut().printf("%-8s %-24s %s%n", result.name().toLowerCase(Locale.ROOT), subject, detail);
    }
}
