package io.kvorum.status.web;

import static io.kvorum.status.workload.ObjectFields.condition;

import io.kvorum.status.workload.ObjectFields;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Decides which workloads are unhealthy and which events are recent. Stateless. */
final class ProblemRules {
    /** A pod may take this long to start or to terminate before it is listed. */
    private static final Duration GRACE = Duration.ofMinutes(1);

    private static final Duration RECENT = Duration.ofHours(1);
    private static final List<String> STARTING = List.of("", "ContainerCreating", "PodInitializing");

    private ProblemRules() {}

    static Optional<Problem> ofReplicas(String kind, JsonNode workload) {
        return ofCounts(
                kind,
                workload,
                workload.at("/status/availableReplicas").asLong(0),
                workload.at("/spec/replicas").asLong(1));
    }

    static Optional<Problem> ofDaemonSet(JsonNode workload) {
        return ofCounts(
                "DaemonSet",
                workload,
                workload.at("/status/numberAvailable").asLong(0),
                workload.at("/status/desiredNumberScheduled").asLong(0));
    }

    private static Optional<Problem> ofCounts(String kind, JsonNode workload, long available, long desired) {
        if (available >= desired) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                name(kind, workload.path("metadata")),
                available == 0 ? "Unavailable" : "Degraded",
                "%d of %d pods available".formatted(available, desired),
                time(workload.at("/metadata/creationTimestamp")),
                0));
    }

    static Optional<Problem> ofPod(JsonNode pod, Instant now) {
        JsonNode status = pod.path("status");
        JsonNode deletion = pod.at("/metadata/deletionTimestamp");
        if (deletion.isString()) {
            return time(deletion).plus(GRACE).isBefore(now)
                    ? Optional.of(podProblem(pod, "Terminating", "The grace period has expired."))
                    : Optional.empty();
        }
        if (text(status, "phase").equals("Failed")) {
            return Optional.of(podProblem(pod, status.path("reason").asString("Failed"), text(status, "message")));
        }
        if (text(condition(pod, "Ready"), "status").equals("True")) {
            return Optional.empty();
        }
        return containers(pod)
                .map(container -> container.at("/state/waiting"))
                .filter(waiting -> !STARTING.contains(text(waiting, "reason")))
                .findFirst()
                .or(() -> Optional.of(condition(pod, "PodScheduled"))
                        .filter(scheduled -> text(scheduled, "reason").equals("Unschedulable")))
                .map(cause -> podProblem(pod, text(cause, "reason"), text(cause, "message")))
                .or(() -> ofUnreadyPod(pod, now));
    }

    private static Optional<Problem> ofUnreadyPod(JsonNode pod, Instant now) {
        if (time(pod.at("/metadata/creationTimestamp")).plus(GRACE).isAfter(now)) {
            return Optional.empty();
        }
        String reason = text(pod.path("status"), "phase").equals("Running") ? "NotReady" : "Pending";
        return Optional.of(podProblem(pod, reason, text(condition(pod, "Ready"), "message")));
    }

    private static Problem podProblem(JsonNode pod, String reason, String message) {
        return new Problem(
                name("Pod", pod.path("metadata")),
                reason,
                message,
                time(pod.at("/metadata/creationTimestamp")),
                containers(pod)
                        .mapToLong(container -> container.path("restartCount").asLong(0))
                        .sum());
    }

    private static Stream<JsonNode> containers(JsonNode pod) {
        return Stream.concat(
                pod.at("/status/initContainerStatuses").valueStream(),
                pod.at("/status/containerStatuses").valueStream());
    }

    static Optional<Problem> ofEvent(JsonNode event, Instant now) {
        // Clients set these timestamps. A timestamp in the future would keep the event at the top of the list.
        Instant last = Stream.of(
                        "/series/lastObservedTime", "/lastTimestamp", "/eventTime", "/metadata/creationTimestamp")
                .map(event::at)
                .filter(JsonNode::isString)
                .map(ProblemRules::time)
                .filter(time -> time.isBefore(now.plus(GRACE)))
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
        if (last.plus(RECENT).isBefore(now)) {
            return Optional.empty();
        }
        JsonNode object = event.path("involvedObject");
        return Optional.of(new Problem(
                name(text(object, "kind"), object),
                text(event, "reason"),
                text(event, "message"),
                last,
                Math.max(
                        event.path("count").asLong(1), event.at("/series/count").asLong(1))));
    }

    private static String name(String kind, JsonNode reference) {
        String namespace = text(reference, "namespace");
        return kind + " " + (namespace.isEmpty() ? "" : namespace + "/") + text(reference, "name");
    }

    private static String text(JsonNode object, String field) {
        return object.path(field).asString("");
    }

    private static Instant time(JsonNode timestamp) {
        return Objects.requireNonNullElse(ObjectFields.time(timestamp), Instant.EPOCH);
    }
}
