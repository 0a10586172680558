package io.kvorum.e2e.site;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Samples the server processes, and detects growth during the life of each. Not thread-safe. */
final class ResourceUsage {
    private static final int MINIMUM_SAMPLES = 12;

    private record Sample(long memoryMib, long threads, long descriptors, boolean isLeader) {}

    private final Map<String, List<Sample>> samplesByProcess = new TreeMap<>();

    void sample(Site site, String host) {
        List<String> fields =
                site.run(host, """
                cd /proc/%s
                awk '{ print $22 }' stat
                awk '/^RssAnon:/ { print int($2 / 1024) }' status
                ls task | wc -l
                ls fd | wc -l
                """.formatted(site.cluster().pid(host))).lines().toList();
        String process = "the server on %s (start tick %s)".formatted(host, fields.getFirst());
        var sample = new Sample(
                Long.parseLong(fields.get(1)),
                Long.parseLong(fields.get(2)),
                Long.parseLong(fields.get(3)),
                isLeader(site, host));
        samplesByProcess.computeIfAbsent(process, _ -> new ArrayList<>()).add(sample);
        System.out.printf("   %s: %s%n", process, sample);
    }

    private static boolean isLeader(Site site, String host) {
        JsonNode status = JsonMapper.shared().readTree(site.run(host, HealthObserver.STATUS.strip() + " || echo {}"));
        return status.has("reportedBy") && status.path("reportedBy").equals(status.at("/quorum/leader"));
    }

    boolean hasEnoughSamples() {
        return samplesByProcess.values().stream().anyMatch(samples -> samples.size() >= MINIMUM_SAMPLES);
    }

    List<String> growth() {
        List<String> found = new ArrayList<>();
        samplesByProcess.forEach((process, samples) -> {
            if (samples.size() >= MINIMUM_SAMPLES) {
                growth("memory (MiB) of " + process, samples, Sample::memoryMib).ifPresent(found::add);
                growth("threads of " + process, samples, Sample::threads).ifPresent(found::add);
                growth("file descriptors of " + process, samples, Sample::descriptors)
                        .ifPresent(found::add);
            }
        });
        return found;
    }

    private static Optional<String> growth(String resource, List<Sample> samples, ToLongFunction<Sample> value) {
        List<Long> values = samples.stream().map(value::applyAsLong).toList();
        int firstAsLeader = samples.stream().map(Sample::isLeader).toList().indexOf(true);
        System.out.printf("%s: %s%n", resource, values);
        return GrowthRule.violation(values, firstAsLeader).map(growth -> resource + " " + growth);
    }
}
