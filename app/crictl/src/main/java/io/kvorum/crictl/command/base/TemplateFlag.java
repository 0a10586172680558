package io.kvorum.crictl.command.base;

import io.kvorum.crictl.print.Output;
import java.io.PrintStream;
import picocli.CommandLine.Option;

/** The {@code --template} flag of the commands that print {@link Statuses}. */
public final class TemplateFlag {
    @Option(names = "--template", description = "Fields to print with --output go-template, such as {{.status.id}}")
    private String template = "";

    /** Parses the value of {@code --output}. As upstream, other formats ignore the template. */
    public Output format(String output) {
        if (!output.equals("go-template")) {
            return Output.of(output, Output.JSON);
        }
        Subcommand.demand(!template.isEmpty(), "--output go-template needs --template");
        return Output.TEMPLATE;
    }

    public void print(Statuses statuses, Output format, PrintStream out) {
        if (format == Output.TEMPLATE) {
            statuses.print(template, out);
        } else {
            statuses.print(format, out);
        }
    }
}
