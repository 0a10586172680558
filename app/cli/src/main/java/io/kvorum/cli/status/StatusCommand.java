package io.kvorum.cli.status;

import io.kvorum.cli.options.OutputFormat;
import io.kvorum.cli.site.ServerFlags;
import io.kvorum.model.GoDuration;
import io.kvorum.status.ClusterStatus;
import io.kvorum.status.StatusJson;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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

    @Mixin
    private ServerFlags server;

    @Option(
            names = {"--output", "-o"},
            defaultValue = "text",
            description = "Output format: text or json (default ${DEFAULT-VALUE})")
    private String output;

    @Option(names = "--web", description = "Print a short-lived link to the status page instead")
    private boolean isWeb;

    @Option(
            names = "--acknowledge",
            paramLabel = "ID",
            description = "Keep a problem from affecting the health until it ends; the status shows its ID in brackets")
    private @Nullable String acknowledged;

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            description = "With --acknowledge: at most for this time, such as 48h")
    private @Nullable String duration;

    @Option(names = "--unacknowledge", paramLabel = "ID", description = "Withdraw an acknowledgement")
    private @Nullable String unacknowledged;

    @Override
    public Integer call() {
        if (!output.equals("text") && !output.equals("json")) {
            throw new ParameterException(spec.commandLine(), "-o must be text or json, not \"%s\"".formatted(output));
        }
        if (duration != null && acknowledged == null) {
            throw new ParameterException(spec.commandLine(), "--for needs --acknowledge");
        }
        if (duration != null
                && GoDuration.read(duration).filter(Duration::isPositive).isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(), "--for must be a positive number with the unit s, m or h, such as 72h");
        }
        if (Stream.of(isWeb, acknowledged != null, unacknowledged != null)
                        .filter(isSet -> isSet)
                        .count()
                > 1) {
            throw new ParameterException(
                    spec.commandLine(), "use only one of --web, --acknowledge and --unacknowledge");
        }
        var client = server.client();
        if (acknowledged != null) {
            return printMessage(client.acknowledge(acknowledged, duration));
        }
        if (unacknowledged != null) {
            return printMessage(client.unacknowledge(unacknowledged));
        }
        return isWeb ? printLink(client.link()) : printStatus(client.status());
    }

    private int printMessage(String message) {
        print(message);
        return 0;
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
