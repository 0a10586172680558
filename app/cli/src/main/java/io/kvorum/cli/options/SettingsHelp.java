package io.kvorum.cli.options;

import io.kvorum.server.config.Option;
import io.kvorum.server.config.Option.Kind;
import io.kvorum.server.config.OptionTable;
import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Collectors;

/** Prints a command's usage, its options by group, and the names of the ignored options. */
public final class SettingsHelp {
    private static final int WIDTH = 110;

    private SettingsHelp() {}

    /**
     * @param usage lines in which NAME is a placeholder for {@code name}
     * @param name the name that the binary was invoked as
     */
    public static void print(OptionTable table, List<String> usage, String name, PrintWriter out) {
        usage.forEach(line -> out.println(line.replace("NAME", name)));
        out.println();
        out.println("You can also set each flag in /etc/rancher/k3s/config.yaml, without the dashes (tls-san: "
                + "[shop.local]), or in");
        out.println(
                "the environment variable shown. Flags override the file, and the file overrides environment variables.");
        for (OptionTable.Group group : table.groups()) {
            out.println();
            out.println(group.title() + ":");
            group.options().forEach(option -> out.printf("  %-40s %s%n", flag(option), text(option)));
        }
        out.println();
        out.println("Accepted for compatibility with K3s, but ignored:");
        printNames(table.ignored(), out);
        out.flush();
    }

    private static void printNames(List<Option<?>> options, PrintWriter out) {
        var line = new StringBuilder(" ");
        for (Option<?> option : options) {
            if (line.length() + option.name().length() + 3 > WIDTH) {
                out.println(line);
                line = new StringBuilder(" ");
            }
            line.append(" --").append(option.name());
        }
        out.println(line);
    }

    private static String flag(Option<?> option) {
        String aliases = option.aliasFlags().stream().map(alias -> ", " + alias).collect(Collectors.joining());
        return "--" + option.name() + aliases + (option.kind() == Kind.SWITCH ? "" : " VALUE");
    }

    private static String text(Option<?> option) {
        String shownDefault = option.shownDefault().isEmpty() ? "" : " (default: " + option.shownDefault() + ")";
        return option.help()
                + shownDefault
                + option.variable().map(name -> " [$" + name + "]").orElse("");
    }
}
