package io.kvorum.crictl.command.base;

import io.kvorum.crictl.print.Output;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The shared output flags of the inspect commands. */
public final class InspectFlags {
    @Option(
            names = {"-o", "--output"},
            description = "Output format, One of: json|yaml|table (default: json)")
    private String output = "";

    @Option(
            names = {"-q", "--quiet"},
            description = "Do not show verbose information")
    private boolean quiet;

    @Mixin
    private TemplateFlag template = new TemplateFlag();

    public Output format() {
        template.demandNone();
        return Output.of(output, Output.JSON);
    }

    public boolean isVerbose() {
        return !quiet;
    }
}
