package io.kvorum.kubelet.eviction;

import io.kvorum.client.ObjectKey;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;

/** One problem that names the pods that have most recently used too much of a resource. Thread-safe. */
public final class PodReports {
    private static final int MAX_REPORTED = 3;

    private record Report(String text, long nanos) {}

    private final ProblemKind kind;
    private final Duration lifetime;
    private final String introduction;
    /** Newest first. */
    private final Deque<Report> recent = new ArrayDeque<>();

    public PodReports(ProblemKind kind, Duration lifetime, String introduction) {
        this.kind = kind;
        this.lifetime = lifetime;
        this.introduction = introduction;
    }

    public synchronized void add(ObjectKey pod, String resource) {
        String text = "%s (%s)".formatted(pod, resource);
        recent.removeIf(report -> report.text().equals(text));
        recent.addFirst(new Report(text, System.nanoTime()));
        if (recent.size() > MAX_REPORTED) {
            recent.removeLast();
        }
    }

    public synchronized List<NodeProblem> problems() {
        recent.removeIf(report -> System.nanoTime() - report.nanos() > lifetime.toNanos());
        String pods = recent.stream().map(Report::text).collect(Collectors.joining(", "));
        return recent.isEmpty() ? List.of() : List.of(new NodeProblem(kind, introduction + ": " + pods));
    }
}
