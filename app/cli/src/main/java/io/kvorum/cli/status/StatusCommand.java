package io.kvorum.cli.status;

import io.kvorum.cli.options.NodeSettings;
import io.kvorum.cli.options.OutputFormat;
import io.kvorum.status.ClusterStatus;
import io.kvorum.status.StatusClient;
import io.kvorum.status.StatusJson;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code status}: shows the health of the cluster, or a link to the status page. */
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        description = "Show the health of the cluster. Works without a quorum.",
        footer = {
            "",
            "Exit codes:",
            "  0  healthy",
            "  1  no status, for example because the server is not running",
            "  2  usage error",
            "  3  degraded: writes work, but something needs attention",
            "  4  unavailable: writes fail"
        })
public final class StatusCommand implements Callable<Integer> {
    private static final int DEGRADED = 3;
    private static final int UNAVAILABLE = 4;

    @Spec
    private CommandSpec spec;

    @Option(
            names = {"--data-dir", "-d"},
            defaultValue = NodeSettings.DATA_DIR,
            description = "Data directory (default ${DEFAULT-VALUE})")
    private Path dataDir;

    /** This option ignores {@code K3S_URL}: that variable names the server that this server joined, which may be down. */
    @Option(
            names = {"--server", "-s"},
            defaultValue = "https://127.0.0.1:6443",
            description = "URL of the server to query (default ${DEFAULT-VALUE})")
    private URI server;

    @Option(
            names = {"--output", "-o"},
            defaultValue = "text",
            description = "Output format: text or json (default ${DEFAULT-VALUE})")
    private String output;

    @Option(names = "--web", description = "Print a short-lived link to the status page instead")
    private boolean isWeb;

    @Override
    public Integer call() {
        if (!output.equals("text") && !output.equals("json")) {
            throw new ParameterException(spec.commandLine(), "-o must be text or json, not \"%s\"".formatted(output));
        }
        var client = new StatusClient(dataDir, server);
        return isWeb ? printLink(client.link()) : printStatus(client.status());
    }

    /** Prints only the URL on standard output, so that scripts can pass it to a browser. */
    private int printLink(JsonNode link) {
        if (isJson()) {
            print(OutputFormat.JSON.text(link));
        } else {
            print(link.path("url").asString(""));
            PrintWriter err = spec.commandLine().getErr();
            err.println("Open this link in a browser before %s. Anyone who has it can view the status page."
                    .formatted(link.path("expires").asString("it expires")));
            err.flush();
        }
        return 0;
    }

    private int printStatus(JsonNode document) {
        ClusterStatus status = StatusJson.read(document);
        print(isJson() ? OutputFormat.JSON.text(document) : new StatusText(status).text());
        return switch (status.health()) {
            case HEALTHY -> 0;
            case DEGRADED -> DEGRADED;
            case UNAVAILABLE -> UNAVAILABLE;
        };
    }

    private boolean isJson() {
        return output.equals("json");
    }

    private void print(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(text);
        out.flush();
    }
}
