package io.kvorum.status.workload;

import static io.kvorum.status.workload.ObjectFields.text;
import static io.kvorum.status.workload.ObjectFields.time;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A summary of a pod's stored state.
 *
 * @param controller null if it has none
 * @param isPermanent false if its containers may run to completion, as those of a Job
 * @param node empty if it is not scheduled
 * @param reason why it is not ready, such as {@code CrashLoopBackOff}; empty if it is ready
 * @param unreadySince null if it is ready, or the time is invalid
 * @param claims see {@link Claims#usedBy}
 */
record PodSummary(
        String name,
        @Nullable Owner controller,
        boolean isPermanent,
        boolean isFinished,
        String node,
        String reason,
        @Nullable Instant unreadySince,
        List<String> claims) {
    private static final String TERMINATING = "Terminating";
    private static final int MAX_DETAIL_LENGTH = 200;

    /** The parts of a pull's error that name its cause. */
    private static final Pattern PULL_ERROR = Pattern.compile(
            "\\b[45]\\d\\d( [A-Z][a-z]+){1,3}|not found|access denied|no such host|i/o timeout|connection refused|no route to host"
                    + "|network is unreachable|no space left on device|failed to verify certificate");

    static PodSummary of(JsonNode pod) {
        JsonNode metadata = pod.path("metadata");
        JsonNode ready = ObjectFields.condition(pod, "Ready");
        boolean isReady = text(ready.path("status")).equals("True");
        Instant transition = time(
                ready.hasNonNull("lastTransitionTime")
                        ? ready.path("lastTransitionTime")
                        : metadata.path("creationTimestamp"));
        Stream<Instant> deletion = Stream.ofNullable(time(metadata.path("deletionTimestamp")))
                .map(end -> end.minusSeconds(
                        metadata.path("deletionGracePeriodSeconds").asInt(0)));
        return new PodSummary(
                text(metadata.path("name")),
                Owner.of(pod),
                text(pod.at("/spec/restartPolicy")).equals("Always"),
                List.of("Succeeded", "Failed").contains(text(pod.at("/status/phase"))),
                text(pod.at("/spec/nodeName")),
                metadata.hasNonNull("deletionTimestamp") ? TERMINATING : isReady ? "" : reason(pod),
                Stream.concat(deletion, Stream.ofNullable(isReady ? null : transition))
                        .min(Comparator.naturalOrder())
                        .orElse(null),
                Claims.usedBy(pod));
    }

    boolean isTerminating() {
        return reason.equals(TERMINATING);
    }

    private static String withDetail(JsonNode state) {
        String reason = text(state.path("reason"));
        String message = state.path("message").asString("");
        Optional<String> detail = switch (reason) {
            case "Unschedulable" ->
                Optional.of(message.replaceFirst("(?s)\\.?( no new claims.*| preemption:.*)?$", ""));
            case "ErrImagePull", "ImagePullBackOff" ->
                PULL_ERROR.matcher(message).results().map(MatchResult::group).reduce((_, last) -> last);
            default -> Optional.empty();
        };
        return detail.filter(text -> !text.isEmpty())
                .map(text -> "%s (%s)".formatted(reason, text.substring(0, Math.min(text.length(), MAX_DETAIL_LENGTH))))
                .orElse(reason);
    }

    /** Omits most messages, which can quote the pod's configuration, because notifications send the reason to other systems. */
    private static String reason(JsonNode pod) {
        Stream<JsonNode> waiting = Stream.of("/status/initContainerStatuses", "/status/containerStatuses")
                .flatMap(list -> pod.at(list).valueStream())
                .map(container -> container.at("/state/waiting"));
        return Stream.concat(Stream.of(pod.path("status"), ObjectFields.condition(pod, "PodScheduled")), waiting)
                .map(PodSummary::withDetail)
                .filter(reason -> !reason.isEmpty())
                .findFirst()
                .orElse(text(pod.at("/status/phase")).equals("Pending") ? "Pending" : "NotReady");
    }
}
