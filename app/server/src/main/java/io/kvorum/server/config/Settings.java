package io.kvorum.server.config;

import io.kvorum.model.GoBoolean;
import io.kvorum.server.config.Option.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What was set, by option name, after flags, files and environment are merged: a flag beats a file, a file a variable. What
 * the install script hides in a variable, because everybody may read a command line, counts as the flag that it was.
 */
public final class Settings {
    private static final String HIDDEN_FLAGS = "KVORUM_HIDDEN_FLAGS";

    private final Map<String, List<String>> values = new TreeMap<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    private final Map<String, String> environment;
    private SortedMap<String, String> startAnnotations = Collections.emptySortedMap();

    private Settings(Map<String, String> environment) {
        this.environment = Map.copyOf(environment);
    }

    /**
     * Merges all sources. Problems are kept until {@link #refuseIfProblematic}.
     *
     * @param files reads the configuration files once it is known which
     */
    public static Settings merge(
            OptionTable table, List<String> arguments, Map<String, String> environment, ConfigurationFiles files) {
        var settings = new Settings(environment);
        Map<String, List<String>> flags = CommandLineFlags.parse(table, arguments, settings.problems);
        Map<String, List<String>> variables = settings.fromEnvironment(table);
        Optional<String> file = Optional.ofNullable(flags.getOrDefault("config", variables.get("config")))
                .map(List::getLast);
        settings.values.putAll(variables);
        Map<String, List<String>> ofFiles = files.read(table, file, settings.problems, settings.warnings);
        settings.values.putAll(ofFiles);
        settings.startAnnotations = StartAnnotations.of(table, ofFiles, arguments, environment);
        for (String hidden : environment.getOrDefault(HIDDEN_FLAGS, "").split(",")) {
            Optional.ofNullable(variables.get(hidden)).ifPresent(value -> settings.values.put(hidden, value));
        }
        settings.values.putAll(flags);
        settings.warnOfWhatDoesNothing(table);
        return settings;
    }

    private Map<String, List<String>> fromEnvironment(OptionTable table) {
        Map<String, List<String>> found = new TreeMap<>();
        table.options()
                .forEach(option -> option.variables().stream()
                        .map(environment::get)
                        .filter(value -> value != null && !value.isEmpty())
                        .findFirst()
                        .ifPresent(value -> found.put(option.name(), split(option, value))));
        return found;
    }

    /** An empty text is no value, as templates leave it for a variable that is not set. */
    static List<String> split(Option option, String value) {
        return option.kind() == Kind.LIST
                ? Arrays.stream(value.split(","))
                        .map(String::strip)
                        .filter(part -> !part.isEmpty())
                        .toList()
                : Stream.of(value).filter(text -> !text.isEmpty()).toList();
    }

    private void warnOfWhatDoesNothing(OptionTable table) {
        values.forEach((name, given) -> table.find(name).ifPresent(option -> warnings.addAll(option.warnings(given))));
    }

    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** What the Node says of this start. */
    SortedMap<String, String> startAnnotations() {
        return startAnnotations;
    }

    /** Variables that are no settings of ours, but count for every program, are in there too. */
    Map<String, String> environment() {
        return environment;
    }

    void problem(String text) {
        problems.add(text);
    }

    void warning(String text) {
        warnings.add(text);
    }

    public boolean isSet(String name) {
        return values.containsKey(name);
    }

    public Optional<String> text(String name) {
        return Optional.ofNullable(values.get(name)).map(List::getLast);
    }

    public String text(String name, String otherwise) {
        return text(name).orElse(otherwise);
    }

    public List<String> list(String name) {
        return values.getOrDefault(name, List.of());
    }

    public boolean isOn(String name) {
        return text(name)
                .map(value -> GoBoolean.parse(value).orElseGet(() -> {
                    problem("--%s must be true or false, not \"%s\"".formatted(name, value));
                    return false;
                }))
                .orElse(false);
    }

    public int port(String name, int otherwise) {
        return parsed(
                name,
                text -> {
                    int port = Integer.parseInt(text);
                    if (port < 1 || port > 65535) {
                        throw new IllegalArgumentException(text);
                    }
                    return port;
                },
                "a port from 1 to 65535",
                otherwise);
    }

    /** Parses a value; what does not parse becomes a problem and counts as not given. */
    public <T> T parsed(String name, Function<String, T> parser, String expected, T otherwise) {
        Optional<String> text = text(name);
        if (text.isEmpty()) {
            return otherwise;
        }
        try {
            return parser.apply(text.get());
        } catch (IllegalArgumentException e) {
            problem("--%s must be %s, not \"%s\"".formatted(name, expected, text.get()));
            return otherwise;
        }
    }

    /** @throws ConfigurationProblems all of them at once, if there are any */
    public void refuseIfProblematic() {
        if (!problems.isEmpty()) {
            throw new ConfigurationProblems(problems);
        }
    }
}
