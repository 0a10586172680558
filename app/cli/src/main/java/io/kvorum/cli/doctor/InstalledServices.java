package io.kvorum.cli.doctor;

import io.kvorum.site.install.ShellWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the flags and variables of the systemd and OpenRC services of Kvorum and K3s. Stateless. */
final class InstalledServices {
    private static final Pattern EXEC_START = Pattern.compile("(?m)^ExecStart=\\S+\\s(.*)$");
    private static final Pattern PROGRAM = Pattern.compile("(?m)^(?:ExecStart|command)=[\"']?(/[^\\s\"']+)");
    private static final Pattern ENVIRONMENT = Pattern.compile("(?m)^Environment=(.*)$");
    private static final Pattern ENVIRONMENT_FILE = Pattern.compile("(?m)^EnvironmentFile=-?(\\S+)");
    private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\{(\\w+)}");
    private static final Pattern REDIRECTION = Pattern.compile("\\d?>.*");
    private static final Pattern COMMAND_ARGS = Pattern.compile("(?m)^command_args=(\"(?s:[^\"\\\\]++|\\\\.)*+\"|.*)");
    private static final Pattern VARIABLE = Pattern.compile("(?m)^(?:export )?(\\w+)=(.*)$");

    private InstalledServices() {}

    /** @param etc the directory {@code /etc} */
    static List<Invocation> find(Path etc) {
        return Stream.concat(
                        list(etc.resolve("systemd/system"), "k3s.*\\.service").stream(),
                        list(etc.resolve("init.d"), "k3s.*").stream())
                .flatMap(file -> read(etc, file).stream())
                .toList();
    }

    /** Returns the binary that a service starts; empty if the node is no service. */
    static Optional<Path> programOf(Invocation node) {
        return Optional.of(node.source())
                .filter(source -> source.startsWith("/"))
                .map(file -> last(PROGRAM, text(Path.of(file))))
                .filter(program -> !program.isEmpty())
                .map(Path::of);
    }

    /** @param file a systemd unit or an OpenRC script */
    static Optional<Invocation> read(Path etc, Path file) {
        return Optional.of(file.toString().endsWith(".service") ? systemd(etc, file) : openRc(etc, file))
                .filter(service -> Invocation.startsNode(service.words()));
    }

    private static Invocation systemd(Path etc, Path unit) {
        String name = unit.getFileName().toString().replaceFirst("\\.service$", "");
        String text = Stream.concat(Stream.of(unit), list(Path.of(unit + ".d"), ".*\\.conf").stream())
                .map(InstalledServices::text)
                .collect(Collectors.joining("\n"))
                .replaceAll("(?m)^[ \\t]*[#;].*\\n", "")
                .replace("\\\n", " ");
        Map<String, String> environment = new TreeMap<>();
        ENVIRONMENT
                .matcher(text)
                .results()
                .flatMap(line -> ShellWords.split(line.group(1)).stream())
                .flatMap(word -> VARIABLE.matcher(word).results())
                .forEach(variable -> environment.put(variable.group(1), variable.group(2)));
        Stream.concat(
                        Stream.of(
                                etc.resolve("default/" + name),
                                etc.resolve("sysconfig/" + name),
                                Path.of(unit + ".env")),
                        ENVIRONMENT_FILE
                                .matcher(text)
                                .results()
                                .map(line -> Path.of(line.group(1).replace("%N", name))))
                .forEach(file -> environment.putAll(variables(file)));
        List<String> words = ShellWords.split(last(EXEC_START, text).replace("%%", "%")).stream()
                .flatMap(word -> expand(word, environment))
                .toList();
        return new Invocation(words, environment, name, unit.toString(), null);
    }

    /** As in systemd, a variable without braces is expanded only as a whole word, and is then split into words. */
    private static Stream<String> expand(String word, Map<String, String> environment) {
        if (word.matches("\\$\\w+")) {
            return ShellWords.split(environment.getOrDefault(word.substring(1), "")).stream();
        }
        return Stream.of(REFERENCE
                .matcher(word)
                .replaceAll(reference -> Matcher.quoteReplacement(
                        reference.group(1) == null ? "$" : environment.getOrDefault(reference.group(1), ""))));
    }

    /** OpenRC evaluates the arguments twice. K3s ends them with redirections. */
    private static Invocation openRc(Path etc, Path script) {
        String name = script.getFileName().toString();
        List<String> words = ShellWords.split(String.join(
                        " ", ShellWords.split(last(COMMAND_ARGS, text(script).replace("\\\n", " ")))))
                .stream()
                .takeWhile(word -> !REDIRECTION.matcher(word).matches())
                .toList();
        return new Invocation(
                words, variables(etc.resolve("rancher/k3s/" + name + ".env")), name, script.toString(), null);
    }

    private static Map<String, String> variables(Path file) {
        return ShellWords.variables(text(file));
    }

    private static String last(Pattern line, String text) {
        return line.matcher(text).results().map(match -> match.group(1)).reduce("", (_, later) -> later);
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
