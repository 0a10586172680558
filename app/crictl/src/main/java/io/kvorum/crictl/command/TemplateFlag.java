package io.kvorum.crictl.command;

import picocli.CommandLine.Option;

/** The flag of an output format that this program does not have. */
final class TemplateFlag {
    @Option(names = "--template", description = "Not supported; neither is --output go-template")
    private String template = "";

    void demandNone() {
        Act.demand(template.isEmpty(), "--template is not supported by the bundled crictl: use --output json and jq");
    }
}
