package io.kvorum.crictl.command;

import picocli.CommandLine.Option;

/** The root command's {@code --help} flag. */
final class HelpFlag {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show help")
    void showHelp(boolean wanted) {
        // the parser records the flag
    }
}
