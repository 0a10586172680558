package io.kvorum.torture.history;

import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The statistics of a whole run. Thread-safe. */
public final class RunStatistics {
    private long answered;
    private long unanswered;
    private long reads;
    private long lastWriteAt;
    private long longestGap;
    private boolean isUnderFaults;
    private long leaderLostAt;
    private final List<Long> failovers = new ArrayList<>();
    private final Map<String, Integer> faults = new TreeMap<>();
    private final Map<String, Integer> failures = new TreeMap<>();
    private final Map<String, Integer> notes = new TreeMap<>();

    public synchronized void answered(Operation deed) {
        answered++;
        if (!deed.isWrite()) {
            reads++;
            return;
        }
        if (isUnderFaults && lastWriteAt != 0) {
            longestGap = Math.max(longestGap, deed.answeredAt() - lastWriteAt);
        }
        lastWriteAt = Math.max(lastWriteAt, deed.answeredAt());
        if (leaderLostAt != 0 && deed.calledAt() > leaderLostAt) {
            failovers.add(deed.answeredAt() - leaderLostAt);
            leaderLostAt = 0;
        }
    }

    public synchronized void failed(Status status) {
        unanswered++;
        failures.merge(status.getCode() + " " + description(status), 1, Integer::sum);
    }

    private static String description(Status status) {
        String text =
                status.getDescription() == null ? "" : status.getDescription().replaceAll("[0-9]+", "N");
        return text.substring(0, Math.min(60, text.length()));
    }

    public synchronized void fault(String kind) {
        faults.merge(kind, 1, Integer::sum);
    }

    /** Records a notable event that violates no guarantee. */
    public synchronized void note(String what) {
        notes.merge(what, 1, Integer::sum);
    }

    public synchronized void leaderLost() {
        leaderLostAt = System.nanoTime();
    }

    /** Gaps between writes are measured only while the clients run. */
    public synchronized void underFaults(boolean areClientsAtWork) {
        isUnderFaults = areClientsAtWork;
        lastWriteAt = 0;
        leaderLostAt = 0;
    }

    public synchronized long operations() {
        return answered;
    }

    public synchronized long writes() {
        return answered - reads;
    }

    public synchronized long unanswered() {
        return unanswered;
    }

    public synchronized int faults() {
        return faults.values().stream().mapToInt(Integer::intValue).sum();
    }

    public synchronized Duration longestGap() {
        return Duration.ofNanos(longestGap);
    }

    public synchronized String summary() {
        var text = new StringBuilder();
        text.append("operations: %d answered (%d reads), %d not%n".formatted(answered, reads, unanswered));
        text.append("faults: ").append(faults).append('\n');
        text.append("longest time without an acknowledged write: %.1f s%n".formatted(longestGap / 1e9));
        text.append("leader killed or paused to the next write: ")
                .append(milliseconds())
                .append('\n');
        if (!notes.isEmpty()) {
            text.append("also seen: ").append(notes).append('\n');
        }
        text.append("reasons for calls without a response: ").append(failures).append('\n');
        return text.toString();
    }

    private String milliseconds() {
        List<Long> sorted = failovers.stream().sorted().toList();
        if (sorted.isEmpty()) {
            return "never happened";
        }
        return String.format(
                Locale.ROOT,
                "%d times, median %d ms, longest %d ms",
                sorted.size(),
                sorted.get(sorted.size() / 2) / 1_000_000,
                sorted.getLast() / 1_000_000);
    }
}
