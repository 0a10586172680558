package io.kvorum.status.web;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The samples of the last hour, in a ring that drops the oldest. Thread-safe. */
final class History {
    static final Duration INTERVAL = Duration.ofSeconds(30);
    static final int CAPACITY = 121;

    /** The counters and gauges at one time. A value that could not be read is NaN. */
    record Sample(Instant time, boolean hasQuorum, HostUsage host, double revision, double requests) {}

    private final Deque<Sample> samples = new ArrayDeque<>(CAPACITY);

    synchronized void add(Sample sample) {
        if (samples.size() == CAPACITY) {
            samples.removeFirst();
        }
        samples.addLast(sample);
    }

    /** Returns one point for each interval between two samples. A point omits unknown values. */
    synchronized ArrayNode json() {
        ArrayNode points = JsonMapper.shared().createArrayNode();
        @Nullable Sample previous = null;
        for (Sample sample : samples) {
            if (previous != null && sample.time().isAfter(previous.time())) {
                describe(previous, sample, points.addObject());
            }
            previous = sample;
        }
        return points;
    }

    private static void describe(Sample from, Sample to, ObjectNode point) {
        double seconds = Duration.between(from.time(), to.time()).toMillis() / 1000.0;
        point.put("time", to.time().toEpochMilli()).put("quorum", to.hasQuorum());
        put(point, "cpu", to.host().cpuPercentSince(from.host()));
        put(point, "memory", to.host().memoryPercent());
        put(point, "writes", (to.revision() - from.revision()) / seconds);
        put(point, "requests", (to.requests() - from.requests()) / seconds);
    }

    private static void put(ObjectNode point, String name, double value) {
        if (Double.isFinite(value) && value >= 0) {
            point.put(name, Math.round(value * 100) / 100.0);
        }
    }
}
