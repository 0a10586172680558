package io.kvorum.cli;

import io.kvorum.server.node.Prerequisites;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code check-config}: checks that this host can run pods. */
@Command(
        name = "check-config",
        mixinStandardHelpOptions = true,
        description = "Check that this host meets the requirements of a node.")
final class CheckConfigCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--prefer-bundled-bin",
            description = "Check the bundled binaries, as for a node started with this flag.")
    private boolean prefersBundledPrograms;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        List<Prerequisites.Finding> findings = Prerequisites.ofThisHost(prefersBundledPrograms);
        findings.forEach(finding -> out.printf(
                "%-8s %-24s %s%n", finding.status().name().toLowerCase(Locale.ROOT), finding.what(), finding.detail()));
        return findings.stream().anyMatch(finding -> finding.status() == Prerequisites.Status.MISSING) ? 1 : 0;
    }
}
