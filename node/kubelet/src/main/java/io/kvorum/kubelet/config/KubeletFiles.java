package io.kvorum.kubelet.config;

import io.kvorum.model.OperatorError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Converts KubeletConfiguration files to the equivalent flags: the file named by {@code --kubelet-arg=config}, then the files in
 * {@code agent/etc/kubelet.conf.d}. Stateless.
 */
public final class KubeletFiles {
    private static final Logger LOG = LoggerFactory.getLogger(KubeletFiles.class);

    /** Skipped because K3s generates it; it holds no administrator settings. */
    private static final String K3S_DEFAULTS = "00-k3s-defaults.conf";

    private KubeletFiles() {}

    /**
     * Merges flags and files. Flags override files, and later files override earlier ones.
     *
     * @throws OperatorError if a file cannot be read
     */
    public static KubeletSettings with(Map<String, String> flags, Path directory) {
        Map<KubeletOption<?>, Object> settings = new LinkedHashMap<>();
        Map<String, String> sources = new TreeMap<>();
        Optional<Path> first =
                Optional.ofNullable(flags.get(KubeletOptions.CONFIG.name())).map(Path::of);
        for (Path file : files(first, directory)) {
            read(file).forEach((field, value) -> {
                Optional<KubeletOption<?>> option = optionOf(field);
                if (option.isPresent()) {
                    settings.merge(option.get(), value, KubeletFiles::merged);
                    sources.put(option.get().name(), field + " in " + file);
                } else if (!List.of("apiVersion", "kind").contains(field)) {
                    LOG.atWarn()
                            .addKeyValue("setting", field)
                            .addKeyValue("file", file)
                            .log("kubelet setting is accepted but does nothing in this version");
                }
            });
        }
        Map<String, String> values = new TreeMap<>();
        settings.forEach((option, value) ->
                values.put(option.name(), text(value, option.type().pairSeparator())));
        values.putAll(flags);
        sources.keySet().removeAll(flags.keySet());
        return new KubeletSettings(values, sources);
    }

    private static Optional<KubeletOption<?>> optionOf(String field) {
        return KubeletOptions.all().stream()
                .filter(option -> option.field().equals(Optional.of(field)))
                .findFirst();
    }

    private static List<Path> files(Optional<Path> first, Path directory) {
        List<Path> files = new ArrayList<>(first.stream().toList());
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
            switch (new Load(LoadSettings.builder().build()).loadFromString(Files.readString(file))) {
                case null -> {}
                case Map<?, ?> found ->
                    found.forEach((name, value) -> {
                        if (value != null) {
                            settings.put(String.valueOf(name), value);
                        }
                    });
                default -> throw new OperatorError(file + " must contain a KubeletConfiguration");
            }
            return settings;
        } catch (IOException | YamlEngineException | NumberFormatException e) {
            throw new OperatorError(
                    "cannot read the kubelet configuration in %s: %s".formatted(file, e.getMessage()), e);
        }
    }

    private static Object merged(Object earlier, Object later) {
        if (earlier instanceof Map<?, ?> some && later instanceof Map<?, ?> more) {
            Map<Object, Object> all = new TreeMap<>(some);
            all.putAll(more);
            return all;
        }
        return later;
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
