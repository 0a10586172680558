package io.kvorum.cli;

import picocli.CommandLine.Option;

/** {@code -o}, as the commands take it that show a document. */
final class OutputFlag {
    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            defaultValue = "table",
            description = "Output format: table, json or yaml.")
    private String format;

    DocumentFormat format() {
        return DocumentFormat.of(format);
    }
}
