package io.kvorum.cli;

import io.kvorum.server.config.Option;
import io.kvorum.server.config.Option.Kind;
import io.kvorum.server.config.Option.Standing;
import io.kvorum.server.config.OptionTable;
import java.io.PrintWriter;
import java.util.List;

/** Prints how a command is used, then its settings group by group; those that do nothing are only named, at the end. */
final class SettingsHelp {
    private static final int WIDTH = 110;

    private SettingsHelp() {}

    /**
     * @param usage lines in which NAME stands for the program
     * @param name by which the program was called
     */
    static void print(OptionTable table, List<String> usage, String name, PrintWriter out) {
        usage.forEach(line -> out.println(line.replace("NAME", name)));
        out.println();
        out.println("You can also set each flag in /etc/rancher/k3s/config.yaml, without the dashes (tls-san: "
                + "[shop.local]), or in");
        out.println(
                "the environment variable shown. Flags override the file, and the file overrides environment variables.");
        for (OptionTable.Group group : table.groups()) {
            List<Option> acting = with(Standing.ACTS, List.of(group));
            if (!acting.isEmpty()) {
                out.println();
                out.println(group.title() + ":");
                acting.forEach(option -> out.printf("  %-40s %s%n", flag(option), text(option)));
            }
        }
        out.println();
        out.println("Accepted for compatibility with K3s, but ignored:");
        printNames(with(Standing.ACCEPTED, table.groups()), out);
        out.flush();
    }

    private static List<Option> with(Standing standing, List<OptionTable.Group> groups) {
        return groups.stream()
                .flatMap(group -> group.options().stream())
                .filter(option -> option.standing() == standing)
                .toList();
    }

    private static void printNames(List<Option> options, PrintWriter out) {
        var line = new StringBuilder(" ");
        for (Option option : options) {
            if (line.length() + option.name().length() + 3 > WIDTH) {
                out.println(line);
                line = new StringBuilder(" ");
            }
            line.append(" --").append(option.name());
        }
        out.println(line);
    }

    private static String flag(Option option) {
        String shorts = String.join(
                "", option.aliases().stream().map(alias -> ", -" + alias).toList());
        return "--" + option.name() + shorts + (option.kind() == Kind.SWITCH ? "" : " VALUE");
    }

    private static String text(Option option) {
        String variables = option.variables().isEmpty() ? "" : " [$" + String.join(", $", option.variables()) + "]";
        return option.help() + variables;
    }
}
