package io.kvorum.server.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Reads {@code config.yaml}, then {@code config.yaml.d/*.yaml} in name order. Later files override earlier ones. */
public final class ConfigurationFiles {
    private final Path defaultFile;

    public ConfigurationFiles(Path defaultFile) {
        this.defaultFile = defaultFile;
    }

    /**
     * @param unknownKeys those that are an option of neither servers nor agents
     * @param misnamed describes a file that was probably meant as the default one
     * @param restoreSources the backup targets that a restore has added. They override no other source of the option.
     */
    record Content(
            Map<String, List<String>> values,
            List<String> unknownKeys,
            Optional<String> misnamed,
            List<String> restoreSources) {}

    Content read(OptionTable table, Optional<String> named, List<String> problems, List<String> warnings) {
        Path first = named.map(Path::of).orElse(defaultFile);
        if (named.isPresent() && !Files.exists(first)) {
            problems.add("the configuration file %s does not exist".formatted(first));
        }
        var merged = new Merged(table, problems, warnings);
        inOrder(first, problems).forEach(merged::add);
        Optional<String> misnamed = Optional.of(defaultFile.resolveSibling("config.yml"))
                .filter(file -> named.isEmpty() && Files.exists(file) && !Files.exists(defaultFile))
                .map(file -> "%s is not read; rename it to %s".formatted(file, defaultFile.getFileName()));
        misnamed.ifPresent(warnings::add);
        return new Content(merged.values, List.copyOf(merged.unknownKeys), misnamed, merged.restoreSources);
    }

    /** Returns true if the first file can be read only once, as with {@code --config <(command)}. */
    boolean isPipe(Optional<String> named) {
        Path first = named.map(Path::of).orElse(defaultFile);
        return Files.exists(first) && !Files.isRegularFile(first);
    }

    private static List<Path> inOrder(Path first, List<String> problems) {
        List<Path> files = new ArrayList<>();
        if (Files.exists(first)) {
            files.add(first);
        }
        Path directory = first.resolveSibling(first.getFileName() + ".d");
        if (Files.isDirectory(directory)) {
            try (Stream<Path> entries = Files.list(directory)) {
                entries.filter(ConfigurationFiles::isYaml).sorted().forEach(files::add);
            } catch (IOException e) {
                problems.add("cannot list %s: %s".formatted(directory, e.getMessage()));
            }
        }
        return files;
    }

    private static boolean isYaml(Path file) {
        return file.toString().endsWith(".yaml") || file.toString().endsWith(".yml");
    }

    /** The settings of all files read so far. */
    private static final class Merged {
        private final OptionTable table;
        private final List<String> problems;
        private final List<String> warnings;
        private final Map<String, List<String>> values = new TreeMap<>();
        private final Set<String> unknownKeys = new TreeSet<>();
        private final List<String> restoreSources = new ArrayList<>();

        Merged(OptionTable table, List<String> problems, List<String> warnings) {
            this.table = table;
            this.problems = problems;
            this.warnings = warnings;
        }

        void add(Path file) {
            var document = new ConfigurationDocument(file, warnings);
            try {
                document.entries().forEach((key, value) -> add(file, document, key, value));
            } catch (NoSuchFileException e) {
                return; // the file was removed after it was listed
            } catch (IOException e) {
                problems.add("cannot read %s: %s".formatted(file, e.getMessage()));
            } catch (ConfigurationProblems e) {
                problems.addAll(e.problems());
            }
        }

        private void add(Path file, ConfigurationDocument document, String key, JsonNode value) {
            boolean appends = key.endsWith("+");
            String name = appends ? key.substring(0, key.length() - 1) : key;
            Option<?> option = table.find(name).orElse(null);
            if (option == null) {
                // As in K3s, servers, agents and other versions may share the file.
                warnings.add("%s: %s"
                        .formatted(file, CommandLineFlags.unknown(table, name).replace("--", "")));
                if (OptionTable.server()
                        .find(name)
                        .or(() -> OptionTable.agent().find(name))
                        .isEmpty()) {
                    // A line that was pasted by mistake may hold a secret.
                    unknownKeys.add(
                            name.matches("[-A-Za-z_]{1,40}[0-9]?[-A-Za-z_]{0,30}")
                                    ? name
                                    : "one with other characters");
                }
                return;
            }
            try {
                List<String> given = document.texts(key, value).stream()
                        .flatMap(text -> Settings.split(option, text).stream())
                        .toList();
                if (given.size() > 1 && !option.isRepeatable()) {
                    problems.add("%s: %s takes one value, not a list".formatted(file, name));
                } else if (key.equals(RestoreSettings.TARGET + "+") && file.endsWith(RestoreSettings.DROP_IN)) {
                    restoreSources.addAll(given);
                } else if (!given.isEmpty()) {
                    set(option, given, appends);
                } else if (!appends
                        && !option.isRepeatable()
                        && !document.texts(key, value).isEmpty()) {
                    values.remove(option.name()); // a later file can reset the option with ""
                }
            } catch (ConfigurationProblems e) {
                problems.addAll(e.problems());
            }
        }

        private void set(Option<?> option, List<String> given, boolean appends) {
            List<String> all = new ArrayList<>();
            if (appends && option.isRepeatable()) {
                all.addAll(values.getOrDefault(option.name(), List.of()));
            }
            all.addAll(given);
            values.put(option.name(), all);
        }
    }
}
