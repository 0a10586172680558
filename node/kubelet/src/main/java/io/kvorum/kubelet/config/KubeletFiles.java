package io.kvorum.kubelet.config;

import io.kvorum.apimachinery.codec.YamlDocuments;
import io.kvorum.model.OperatorError;
import io.kvorum.model.argument.ArgumentValues;
import io.kvorum.model.argument.ValueCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Converts KubeletConfiguration files to the equivalent flags: the file named by {@code --kubelet-arg=config}, then the files in
 * {@code agent/etc/kubelet.conf.d}, then those in {@code config-dir}. Stateless.
 */
public final class KubeletFiles {
    private static final List<String> NESTED = List.of("authentication", "authorization");

    /** Skipped because K3s generates it; it holds no administrator settings. */
    private static final String K3S_DEFAULTS = "00-k3s-defaults.conf";

    /**
     * A field of the merged files.
     *
     * @param file the last file that sets it
     * @param text its value in the syntax of a flag
     */
    public record Field(String name, Path file, String text) {}

    private KubeletFiles() {}

    /**
     * Merges flags and files, without the files' values that fail their option's check. Flags override files, and later files override
     * earlier ones.
     *
     * @throws OperatorError if a file cannot be read
     */
    public static KubeletSettings with(Map<String, String> flags, Path directory) {
        return settings(flags, fields(flags, directory));
    }

    /**
     * Returns the fields that no flag overrides, including unknown ones.
     *
     * @throws OperatorError if a file cannot be read
     */
    public static List<Field> fields(Map<String, String> flags, Path directory) {
        return merge(flags, files(flags, List.of(directory)));
    }

    /** @throws OperatorError if the files in {@code config-dir} would keep the kubelet from starting */
    static void checkConfigDirectory(Map<String, String> flags) {
        SettingChecks.readable(flags.getOrDefault(KubeletOptions.CONFIG_DIR.name(), ""));
        List<Field> fields = merge(flags, files(flags, List.of()));
        Map<String, String> unchecked = new TreeMap<>(flags);
        KubeletOptions.all().stream()
                .filter(option -> !option.check().equals(ValueCheck.NONE))
                .forEach(option -> unchecked.remove(option.name()));
        KubeletConfig.Limits.of(settings(unchecked, fields));
    }

    private static KubeletSettings settings(Map<String, String> flags, List<Field> fields) {
        Map<String, String> values = new TreeMap<>(flags);
        Map<String, String> sources = new TreeMap<>();
        var arguments = new ArgumentValues("--kubelet-arg", flags);
        for (Field field : fields) {
            optionOf(field.name()).ifPresent(option -> {
                option.check()
                        .apply(field.text(), arguments)
                        .accepted()
                        .ifPresent(text -> values.put(option.name(), text));
                sources.put(option.name(), field.name() + " in " + field.file());
            });
        }
        return new KubeletSettings(values, sources);
    }

    private static List<Field> merge(Map<String, String> flags, List<Path> files) {
        Map<String, Object> values = new TreeMap<>();
        Map<String, Field> fields = new TreeMap<>();
        for (Path file : files) {
            read(file)
                    .forEach((name, value) -> fields.put(
                            name,
                            new Field(name, file, flagText(name, values.merge(name, value, KubeletFiles::merged)))));
        }
        return fields.values().stream()
                .filter(field -> !List.of("apiVersion", "kind").contains(field.name()))
                .filter(field -> optionOf(field.name())
                        .filter(option -> flags.containsKey(option.name()))
                        .isEmpty())
                .toList();
    }

    private static Optional<KubeletOption<?>> optionOf(String field) {
        return KubeletOptions.all().stream()
                .filter(option -> option.field().equals(Optional.of(field)))
                .findFirst();
    }

    private static List<Path> files(Map<String, String> flags, List<Path> standardDirectories) {
        Stream<Path> directories = Stream.concat(standardDirectories.stream(), path(flags, KubeletOptions.CONFIG_DIR));
        return Stream.concat(
                        path(flags, KubeletOptions.CONFIG),
                        directories.flatMap(directory -> filesIn(directory).stream()))
                .toList();
    }

    private static Stream<Path> path(Map<String, String> flags, KubeletOption<String> option) {
        return Stream.ofNullable(flags.get(option.name()))
                .filter(text -> !text.isEmpty())
                .map(Path::of);
    }

    private static List<Path> filesIn(Path directory) {
        List<Path> files = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (Stream<Path> all = Files.list(directory)) {
                all.filter(file -> file.toString().endsWith(".conf"))
                        .filter(file -> !file.endsWith(K3S_DEFAULTS))
                        .sorted()
                        .forEach(files::add);
            } catch (IOException e) {
                throw new OperatorError("cannot read the kubelet configuration in %s: %s".formatted(directory, e), e);
            }
        }
        return files;
    }

    private static Map<String, Object> read(Path file) {
        try {
            Map<String, Object> settings = new TreeMap<>();
            switch (JsonMapper.shared().treeToValue(YamlDocuments.readSettings(Files.readString(file)), Object.class)) {
                case null -> {}
                case Map<?, ?> found -> collect("", found, settings);
                default -> throw new OperatorError(file + " must contain a KubeletConfiguration");
            }
            return settings;
        } catch (IOException | IllegalArgumentException e) {
            throw new OperatorError(
                    "cannot read the kubelet configuration in %s: %s".formatted(file, e.getMessage()), e);
        }
    }

    /** Collects the fields that have a value, with names such as {@code authentication.anonymous.enabled} for the nested sections. */
    private static void collect(String prefix, Map<?, ?> section, Map<String, Object> fields) {
        section.forEach((key, value) -> {
            String name = prefix + key;
            if (value instanceof Map<?, ?> inner && (!prefix.isEmpty() || NESTED.contains(name))) {
                collect(name + ".", inner, fields);
            } else if (value != null) {
                fields.put(name, value);
            }
        });
    }

    private static Object merged(Object earlier, Object later) {
        if (earlier instanceof Map<?, ?> some && later instanceof Map<?, ?> more) {
            Map<Object, Object> all = new TreeMap<>(Comparator.comparing(String::valueOf));
            all.putAll(some);
            all.putAll(more);
            return all;
        }
        return later;
    }

    private static String flagText(String field, Object value) {
        Optional<KubeletOption<?>> option = optionOf(field);
        if (option.equals(Optional.of(KubeletOptions.REGISTER_WITH_TAINTS)) && value instanceof List<?> taints) {
            return taints.stream().map(KubeletFiles::taint).collect(Collectors.joining(","));
        }
        // Generated files, such as kubeadm's, contain the zero value of each unset interval.
        if (option.isPresent() && option.get().type().equals(KubeletType.INTERVAL) && value.equals("0s")) {
            return option.get().defaultText();
        }
        return text(value, option.map(known -> known.type().pairSeparator()).orElse("="));
    }

    private static String taint(Object item) {
        return item instanceof Map<?, ?> taint
                ? "%s=%s:%s"
                        .formatted(
                                Objects.toString(taint.get("key"), ""),
                                Objects.toString(taint.get("value"), ""),
                                taint.get("effect"))
                : String.valueOf(item);
    }

    private static String text(Object value, String between) {
        return switch (value) {
            case Map<?, ?> pairs ->
                pairs.entrySet().stream()
                        .map(pair -> pair.getKey() + between + pair.getValue())
                        .collect(Collectors.joining(","));
            case List<?> items ->
                items.stream()
                        .map(item -> item instanceof Map<?, ?> ? "{" + text(item, between) + "}" : String.valueOf(item))
                        .collect(Collectors.joining(","));
            default -> String.valueOf(value);
        };
    }
}
