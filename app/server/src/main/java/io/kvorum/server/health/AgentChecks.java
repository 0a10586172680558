package io.kvorum.server.health;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.health.NodeMonitor.Schedule;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.status.doctor.probe.DoctorPaths;
import io.kvorum.status.rule.ClockOffsets;
import io.kvorum.status.rule.HostLimits;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

/** The checks that an agent runs itself, and that the status does for servers from their reports. Stateless. */
public final class AgentChecks {
    private AgentChecks() {}

    public static void addTo(NodeMonitor monitor, TaskRegistry tasks, ServerClient servers, InstantSource clock) {
        monitor.watch(() -> tasks.broken().stream()
                .limit(1)
                .map(task ->
                        new NodeProblem(ProblemKind.TASK_BROKEN, "a background task is broken: " + task.describe()))
                .toList());
        monitor.measure(Schedule.every(Duration.ofMinutes(5)), () -> skew(servers, clock));
    }

    private static List<NodeProblem> skew(ServerClient servers, InstantSource clock) throws IOException {
        Instant sent = clock.instant();
        long millis = servers.send(ServerRequest.get(DoctorPaths.CLOCK).within(Duration.ofSeconds(5)))
                .read(Long.class);
        Duration ahead = ClockOffsets.ahead(sent, Instant.ofEpochMilli(millis), clock.instant())
                .negated();
        return !HostLimits.isSkewed(ahead)
                ? List.of()
                : List.of(new NodeProblem(
                                ProblemKind.CLOCK_SKEW,
                                "the clock is %s that of a server".formatted(HostLimits.describeSkew(ahead)))
                        .warningIf(HostLimits.isSkewLarge(ahead)));
    }
}
