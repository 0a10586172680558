package io.kvorum.cli.site;

import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.OperatorError;
import io.kvorum.server.config.NodeOptions;
import io.kvorum.site.install.InstallHost;
import io.kvorum.site.install.Installer;
import io.kvorum.site.install.PlanUpgrade;
import io.kvorum.site.node.Installation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code node install}: the installer behind the install script and upgrade Plans. Without options it prints a line by which the script
 * recognizes a binary that has this command. The script of one release calls the binary of another, so the options and the input must stay compatible.
 */
@Command(
        name = "install",
        hidden = true,
        mixinStandardHelpOptions = true,
        description = "Used by the install script and by upgrade Plans.")
public final class InstallCommand implements Callable<Integer> {
    private static final int MAX_INPUT_BYTES = 4 << 20;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--binary",
            description = "Install this verified binary, with the arguments and variables on standard input.")
    private @Nullable Path binary;

    @Option(
            names = "--plan-version",
            description = "Download this version, and replace the binary of the running node.")
    private @Nullable String planVersion;

    @Override
    public Integer call() throws InterruptedException {
        try {
            if (binary != null) {
                install(binary);
            } else if (planVersion != null) {
                InstallHost host = host(System.getenv());
                var installation = Installation.of(
                        path("KVORUM_SELF", ""),
                        host.home(),
                        path("KVORUM_RELEASES_FILE", ""),
                        path("K3S_DATA_DIR", NodeOptions.DEFAULT_DATA_DIR),
                        Path.of(""));
                new PlanUpgrade(host, installation).run(planVersion);
            } else {
                spec.commandLine().getOut().println("Kvorum installer");
            }
            return 0;
        } catch (OperatorError | EnvironmentFailed | IOException | UncheckedIOException e) {
            boolean isPlain =
                    e instanceof OperatorError || e instanceof EnvironmentFailed || e.getClass() == IOException.class;
            spec.commandLine()
                    .getErr()
                    .println("[ERROR] "
                            + (isPlain ? e.getMessage() : e + (e.getCause() == null ? "" : ": " + e.getCause())));
            return 1;
        }
    }

    /** The input has the number of arguments, the arguments and the variables, each before a zero byte. sudo would drop or log them. */
    private void install(Path verified) throws IOException, InterruptedException {
        List<String> input =
                List.of(new String(System.in.readNBytes(MAX_INPUT_BYTES), StandardCharsets.UTF_8).split("\0", -1));
        int end = 1 + Integer.parseInt(input.getFirst());
        Map<String, String> variables = new HashMap<>();
        input.stream()
                .skip(end)
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> variables.put(parts[0], parts[1]));
        if (!variables.containsKey("INSTALL_K3S_BIN_DIR")) {
            throw new OperatorError("the install script's variables are missing; env must support -0");
        }
        // The caller's own directories must not supply commands for root.
        variables.put("PATH", System.getenv().getOrDefault("PATH", ""));
        new Installer(host(variables), input.subList(1, end)).install(verified);
    }

    private InstallHost host(Map<String, String> variables) {
        return new InstallHost(
                Path.of("/"),
                path("KVORUM_HOME", ""),
                variables,
                spec.commandLine().getOut(),
                spec.commandLine().getErr());
    }

    private static Path path(String variable, String otherwise) {
        return Path.of(System.getenv().getOrDefault(variable, otherwise));
    }
}
