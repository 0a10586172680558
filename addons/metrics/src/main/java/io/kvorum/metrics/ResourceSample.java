package io.kvorum.metrics;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One scrape of a node's {@code /metrics/resource}. The keys are {@link #NODE} or {@code namespace/pod/container}. */
record ResourceSample(Instant at, Map<String, Double> processorSeconds, Map<String, Double> memoryBytes) {
    static final String NODE = "";

    private static final Pattern LINE = Pattern.compile("([a-z_]+)(?:\\{([^}]*)\\})? ([0-9.eE+-]+)(?: [0-9]+)?");
    private static final Pattern LABEL = Pattern.compile("([a-z]+)=\"([^\"]*)\"");

    static ResourceSample parse(Instant at, String page) {
        Map<String, Double> processorSeconds = new HashMap<>();
        Map<String, Double> memoryBytes = new HashMap<>();
        page.lines().map(LINE::matcher).filter(Matcher::matches).forEach(line -> {
            double value = Double.parseDouble(line.group(3));
            switch (line.group(1)) {
                case "node_cpu_usage_seconds_total" -> processorSeconds.put(NODE, value);
                case "node_memory_working_set_bytes" -> memoryBytes.put(NODE, value);
                case "container_cpu_usage_seconds_total" -> processorSeconds.put(container(line), value);
                case "container_memory_working_set_bytes" -> memoryBytes.put(container(line), value);
                default -> {
                    // not needed
                }
            }
        });
        return new ResourceSample(at, processorSeconds, memoryBytes);
    }

    private static String container(Matcher line) {
        Map<String, String> labels = new HashMap<>();
        Matcher label = LABEL.matcher(Optional.ofNullable(line.group(2)).orElse(""));
        while (label.find()) {
            labels.put(label.group(1), label.group(2));
        }
        return labels.getOrDefault("namespace", "") + "/" + labels.getOrDefault("pod", "") + "/"
                + labels.getOrDefault("container", "");
    }

    /** The usage since an earlier sample, for the keys in both. A counter that was reset is counted from its start. */
    Map<String, Usage> since(ResourceSample earlier) {
        double seconds = Math.max(0.001, Duration.between(earlier.at, at).toNanos() / 1e9);
        Map<String, Usage> usage = new HashMap<>();
        processorSeconds.forEach((subject, now) -> {
            Double before = earlier.processorSeconds.get(subject);
            Double memory = memoryBytes.get(subject);
            if (before != null && memory != null) {
                usage.put(subject, new Usage((now >= before ? now - before : now) / seconds, memory));
            }
        });
        return usage;
    }
}
