package io.kvorum.crictl.command.base;

import picocli.CommandLine.Option;

/** The {@code --template} flag, which is not supported. */
public final class TemplateFlag {
    @Option(names = "--template", description = "Not supported; neither is --output go-template")
    private String template = "";

    public void demandNone() {
        Subcommand.demand(
                template.isEmpty(), "--template is not supported by the bundled crictl: use --output json and jq");
    }
}
