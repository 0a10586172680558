package io.kvorum.cli.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the flags and variables of the systemd and OpenRC services that the install script writes. Stateless. */
final class InstalledServices {
    private static final Pattern EXEC_START = Pattern.compile("(?m)^ExecStart=\\S+ (.*)$");
    private static final Pattern COMMAND_ARGS = Pattern.compile("(?m)^command_args=(.*)$");
    private static final Pattern VARIABLE = Pattern.compile("(?m)^(?:export )?(\\w+)=(.*)$");
    private static final Pattern WORD =
            Pattern.compile("(?:\"(?:[^\"\\\\]++|\\\\.)*+\"|'[^']*+'|\\\\.|[^\\s\"'\\\\]++)++");
    private static final Pattern PART = Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"|'([^']*+)'|\\\\(.)");

    private InstalledServices() {}

    /** @param etc the directory {@code /etc} */
    static List<Invocation> find(Path etc) {
        return Stream.concat(
                        list(etc.resolve("systemd/system"), "k3s.*\\.service").stream()
                                .flatMap(unit -> systemd(etc, unit).stream()),
                        list(etc.resolve("init.d"), "k3s.*").stream().flatMap(script -> openRc(etc, script).stream()))
                .toList();
    }

    private static Optional<Invocation> systemd(Path etc, Path unit) {
        String name = unit.getFileName().toString().replaceFirst("\\.service$", "");
        String text = Stream.concat(Stream.of(unit), list(Path.of(unit + ".d"), ".*\\.conf").stream())
                .map(InstalledServices::text)
                .collect(Collectors.joining("\n"));
        List<String> words = words(
                last(EXEC_START, text.replace("\\\n", " ")).replace("$$", "$").replace("%%", "%"));
        return invocation(
                words,
                List.of(etc.resolve("default/" + name), etc.resolve("sysconfig/" + name), Path.of(unit + ".env")),
                name,
                unit);
    }

    /** Reads the command line of an OpenRC service. OpenRC evaluates the arguments twice. */
    private static Optional<Invocation> openRc(Path etc, Path script) {
        String name = script.getFileName().toString();
        List<String> words = words(String.join(" ", words(last(COMMAND_ARGS, text(script)))));
        return invocation(words, List.of(etc.resolve("rancher/k3s/" + name + ".env")), name, script);
    }

    private static Optional<Invocation> invocation(
            List<String> words, List<Path> variableFiles, String service, Path source) {
        Map<String, String> environment = new TreeMap<>();
        variableFiles.forEach(file -> VARIABLE.matcher(text(file))
                .results()
                .forEach(variable -> environment.put(variable.group(1), String.join(" ", words(variable.group(2))))));
        return Invocation.startsNode(words)
                ? Optional.of(new Invocation(words, environment, service, source.toString(), null))
                : Optional.empty();
    }

    private static String last(Pattern line, String text) {
        return line.matcher(text).results().map(match -> match.group(1)).reduce("", (_, later) -> later);
    }

    /** Splits a line into words and removes their quotes. */
    private static List<String> words(String line) {
        return WORD.matcher(line)
                .results()
                .map(word -> PART.matcher(word.group())
                        .replaceAll(part -> Matcher.quoteReplacement(
                                part.group(1) != null
                                        ? part.group(1).replaceAll("\\\\(.)", "$1")
                                        : Objects.requireNonNullElse(part.group(2), part.group(3)))))
                .toList();
    }

    private static List<Path> list(Path directory, String pattern) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().matches(pattern))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Returns an empty string for a file that is missing or unreadable. */
    static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return "";
        }
    }
}
