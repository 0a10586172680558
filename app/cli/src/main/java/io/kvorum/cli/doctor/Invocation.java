package io.kvorum.cli.doctor;

import io.kvorum.server.config.ConfigurationFiles;
import io.kvorum.server.config.OptionTable;
import io.kvorum.server.config.Settings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The command line and environment with which this host's node runs, or would run.
 *
 * @param words {@code server} or {@code agent}, and then the flags
 * @param service the name of its service
 * @param source the origin of the flags, for the report
 * @param process its directory in {@code /proc}; null if it is not running
 */
record Invocation(
        List<String> words,
        Map<String, String> environment,
        String service,
        String source,
        @Nullable Path process) {
    Invocation {
        words = List.copyOf(words);
        environment = Map.copyOf(environment);
    }

    static boolean startsNode(List<String> words) {
        return !words.isEmpty()
                && (words.getFirst().equals("server") || words.getFirst().equals("agent"));
    }

    static String usualService(List<String> words) {
        return words.getFirst().equals("server") ? "k3s" : "k3s-agent";
    }

    boolean isServer() {
        return words.getFirst().equals("server");
    }

    OptionTable options() {
        return isServer() ? OptionTable.server() : OptionTable.agent();
    }

    Settings settings(Path configFile) {
        return Settings.merge(
                options(), words.subList(1, words.size()), environment, new ConfigurationFiles(configFile));
    }

    /** Hides the flags and variables, which may hold secrets. */
    @Override
    public String toString() {
        return "Invocation[" + source + "]";
    }
}
