package io.kvorum.cli.snapshot;

import io.kvorum.cli.options.OutputFormat;
import picocli.CommandLine.Option;

/** The {@code -o} flag, which selects the output format. */
final class OutputFlag {
    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            defaultValue = "table",
            description = "Output format: table, json or yaml.")
    private String format;

    OutputFormat format() {
        return OutputFormat.of(format);
    }
}
