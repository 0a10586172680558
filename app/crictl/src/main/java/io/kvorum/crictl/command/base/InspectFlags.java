package io.kvorum.crictl.command.base;

import io.kvorum.crictl.print.Output;
import java.io.PrintStream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The shared output flags of the inspect commands. */
public final class InspectFlags {
    @Option(
            names = {"-o", "--output"},
            description = "Output format, One of: json|yaml|go-template|table (default: json)")
    private String output = "";

    @Option(
            names = {"-q", "--quiet"},
            description = "Do not show verbose information")
    private boolean quiet;

    @Mixin
    private TemplateFlag template = new TemplateFlag();

    public Output format() {
        return template.format(output);
    }

    public void print(Statuses statuses, PrintStream out) {
        template.print(statuses, format(), out);
    }

    public boolean isVerbose() {
        return !quiet;
    }
}
