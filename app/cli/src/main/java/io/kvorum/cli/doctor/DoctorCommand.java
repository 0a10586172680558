package io.kvorum.cli.doctor;

import io.kvorum.nodestate.NodeFile;
import io.kvorum.status.doctor.DoctorReport;
import io.kvorum.status.doctor.bundle.LogTail;
import io.kvorum.status.doctor.bundle.SupportBundle;
import io.kvorum.status.doctor.facts.Facts;
import io.kvorum.status.doctor.probe.FactGatherer;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code doctor}: finds and explains the problems of this node and its cluster. */
@Command(
        name = "doctor",
        mixinStandardHelpOptions = true,
        description = "Find problems of this node and its cluster, and print the commands that fix them.",
        footer = {
            "",
            "Exit codes: 0 no findings, 1 the command failed, 2 usage error, 3 findings,",
            "4 no findings, but a check was skipped."
        })
public final class DoctorCommand implements Callable<Integer> {
    private static final DateTimeFormatter FILE_TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);
    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9:][-A-Za-z0-9.:]*");

    @Spec
    private CommandSpec spec;

    @Option(
            names = {"-d", "--data-dir"},
            paramLabel = "DIRECTORY",
            description = "Data directory; by default, that of this host's server or agent.")
    private @Nullable Path dataDir;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            defaultValue = "text",
            description = "Output format: text or json.")
    private String format;

    @Option(
            names = "--address",
            paramLabel = "HOST",
            description = "Name or IP address of a load balancer that the servers' certificates must have. Repeatable.")
    private List<String> addresses = new ArrayList<>();

    @Option(
            names = "--bundle",
            paramLabel = "FILE",
            arity = "0..1",
            description = "Also write a support archive without secrets; by default, k3s-doctor-NODE-TIME.tar.gz.")
    private @Nullable String bundle;

    @Override
    public Integer call() {
        rejectInvalidFlags();
        InstantSource clock = InstantSource.system();
        // A default from the configuration file must not override the flag of the running process.
        boolean isSelected = spec.commandLine().getParseResult().hasMatchedOption("--data-dir");
        NodeConfiguration configuration = NodeConfiguration.find(isSelected ? dataDir : null, clock.instant());
        Facts facts = new FactGatherer(configuration.node(), clock).gather();
        DoctorReport report = DoctorReport.of(clock.instant(), facts, addresses);
        PrintWriter out = spec.commandLine().getOut();
        out.print(format.equals("json") ? report.json().toPrettyString() + "\n" : report.text());
        out.flush();
        if (bundle != null) {
            String name = bundle.isEmpty()
                    ? "k3s-doctor-%s-%s.tar.gz".formatted(report.node(), FILE_TIME.format(report.time()))
                    : bundle;
            writeBundle(Path.of(name), configuration, report, facts);
        }
        return report.exitCode();
    }

    private void rejectInvalidFlags() {
        if (!format.equals("text") && !format.equals("json")) {
            throw new ParameterException(spec.commandLine(), "-o must be text or json, not \"%s\"".formatted(format));
        }
        for (String address : addresses) {
            if (!HOST.matcher(address).matches() || address.matches("[^:]*:[^:]*")) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--address must be a host name or an IP address without a port, not \"%s\"".formatted(address));
            }
        }
    }

    private void writeBundle(Path file, NodeConfiguration configuration, DoctorReport report, Facts facts) {
        var archive = new SupportBundle(configuration.redactor());
        archive.addResults(report, facts);
        archive.addConfiguration(configuration.annotations());
        archive.addHostFiles();
        archive.addText("logs/k3s.log", configuration.log());
        archive.addText(
                "logs/containerd.log",
                LogTail.ofFile(
                        NodeFile.CONTAINERD_LOG.in(configuration.node().host().dataDir())));
        archive.write(file, report.time());
        spec.commandLine().getErr().println("Wrote the support bundle to " + file);
    }
}
