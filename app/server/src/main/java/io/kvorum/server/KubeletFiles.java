package io.kvorum.server;

import static java.util.Map.entry;

import io.kvorum.model.OperatorError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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
 * Reads KubeletConfigurations as the arguments that mean the same: the file that {@code --kubelet-arg=config} names, and those in
 * {@code agent/etc/kubelet.conf.d}. Stateless.
 */
final class KubeletFiles {
    private static final Logger LOG = LoggerFactory.getLogger(KubeletFiles.class);
    private static final String CONFIG = "config";

    /** What K3s itself writes there, which is not the operator's wish. */
    private static final String OF_K3S = "00-k3s-defaults.conf";

    private static final Map<String, String> ARGUMENTS = Map.ofEntries(
            entry("maxPods", "max-pods"),
            entry("providerID", "provider-id"),
            entry("systemReserved", "system-reserved"),
            entry("kubeReserved", "kube-reserved"),
            entry("enforceNodeAllocatable", "enforce-node-allocatable"),
            entry("podPidsLimit", "pod-max-pids"),
            entry("cgroupDriver", "cgroup-driver"),
            // Upstream has no flags for these four.
            entry("singleProcessOOMKill", "single-process-oom-kill"),
            entry("shutdownGracePeriod", "shutdown-grace-period"),
            entry("shutdownGracePeriodCriticalPods", "shutdown-grace-period-critical-pods"),
            entry("shutdownGracePeriodByPodPriority", "shutdown-grace-period-by-pod-priority"),
            entry("allowedUnsafeSysctls", "allowed-unsafe-sysctls"),
            entry("seccompDefault", "seccomp-default"),
            entry("containerLogMaxSize", "container-log-max-size"),
            entry("containerLogMaxFiles", "container-log-max-files"),
            entry("evictionHard", "eviction-hard"),
            entry("evictionSoft", "eviction-soft"),
            entry("evictionSoftGracePeriod", "eviction-soft-grace-period"),
            entry("evictionMinimumReclaim", "eviction-minimum-reclaim"),
            entry("evictionPressureTransitionPeriod", "eviction-pressure-transition-period"),
            entry("evictionMaxPodGracePeriod", "eviction-max-pod-grace-period"),
            entry("imageGCHighThresholdPercent", "image-gc-high-threshold"),
            entry("imageGCLowThresholdPercent", "image-gc-low-threshold"),
            entry("imageMinimumGCAge", "minimum-image-ttl-duration"));

    private KubeletFiles() {}

    /**
     * All arguments: those given themselves count more than the files, and of these a later one more than an earlier one.
     *
     * @throws OperatorError when a file cannot be read
     */
    static KubeletSettings with(Map<String, String> given, Path folder) {
        Map<String, Object> settings = new TreeMap<>();
        Map<String, String> places = new TreeMap<>();
        for (Path file : files(Optional.ofNullable(given.get(CONFIG)).map(Path::of), folder)) {
            read(file).forEach((name, value) -> {
                if (ARGUMENTS.containsKey(name)) {
                    settings.merge(name, value, KubeletFiles::merged);
                    places.put(ARGUMENTS.getOrDefault(name, name), name + " in " + file);
                } else if (!List.of("apiVersion", "kind").contains(name)) {
                    LOG.atWarn()
                            .addKeyValue("setting", name)
                            .addKeyValue("file", file)
                            .log("kubelet setting is accepted but does nothing in this version");
                }
            });
        }
        Map<String, String> arguments = new TreeMap<>();
        settings.forEach((name, value) -> {
            String argument = ARGUMENTS.getOrDefault(name, name);
            arguments.put(
                    argument,
                    text(value, List.of("eviction-hard", "eviction-soft").contains(argument) ? "<" : "="));
        });
        arguments.putAll(given);
        places.keySet().removeAll(given.keySet());
        return new KubeletSettings(arguments, places);
    }

    private static List<Path> files(Optional<Path> first, Path folder) {
        List<Path> files = new ArrayList<>(first.stream().toList());
        if (Files.isDirectory(folder)) {
            try (Stream<Path> all = Files.list(folder)) {
                all.filter(file -> file.toString().endsWith(".conf"))
                        .filter(file -> !file.endsWith(OF_K3S))
                        .sorted()
                        .forEach(files::add);
            } catch (IOException e) {
                throw new OperatorError("cannot read the kubelet configuration in %s: %s".formatted(folder, e), e);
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
        } catch (IOException | YamlEngineException e) {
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
