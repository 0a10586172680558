package io.kvorum.status.workload;

import static io.kvorum.status.workload.ObjectFields.text;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BinaryOperator;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Finds the claims that pods are about to lose, or have lost. Thread-safe. */
public final class ClaimMonitor {
    /** Allows for the garbage collector, which deletes the pods of a workload that was deleted together with its claim. */
    private static final Duration TERMINATING_GRACE = Duration.ofSeconds(20);

    /** Allows for a claim that is applied after its pod. */
    private static final Duration LOST_GRACE = Duration.ofMinutes(1);

    private static final int MAX_RECREATED = 5;
    private static final BinaryOperator<String> FIRST = BinaryOperator.minBy(String::compareTo);

    /** A pod that has claims, and is meant to run. */
    private record User(String name, List<String> claims, boolean isScheduled) {}

    private final Callable<List<Optional<User>>> pods;
    private final Callable<Claims> claims;
    private final GracePeriod terminating;
    private final GracePeriod lost;

    public ClaimMonitor(ObjectSource objects, LongSupplier nanoTime) {
        this.pods = objects.summaries("", "pods", "", ClaimMonitor::ifUser);
        this.claims = Claims.reader(objects);
        this.terminating = new GracePeriod(TERMINATING_GRACE, nanoTime);
        this.lost = new GracePeriod(LOST_GRACE, nanoTime);
    }

    public List<HealthProblem> check() throws Exception {
        Claims current = claims.call();
        Map<String, String> holders = new HashMap<>();
        Map<String, String> losses = new HashMap<>();
        for (User pod : pods.call().stream().flatMap(Optional::stream).toList()) {
            for (String claim : pod.claims()) {
                Optional<String> loss = current.loss(claim);
                if (loss.isPresent()) {
                    losses.merge(claim, "Pod %s needs %s.".formatted(pod.name(), loss.get()), FIRST);
                } else if (pod.isScheduled() && current.isTerminating(claim)) {
                    holders.merge(claim, pod.name(), FIRST);
                }
            }
        }
        List<HealthProblem> problems = new ArrayList<>();
        for (String claim : terminating.overdue(holders.keySet())) {
            problems.add(ProblemKind.CLAIM_TERMINATING.of(
                    claim,
                    "The claim %s was deleted, but pod %s still uses it. The pod loses its volume when it is next replaced, as in a drain or an update. %s"
                            .formatted(claim, holders.get(claim), current.consequence(claim))));
        }
        for (String claim : lost.overdue(losses.keySet())) {
            problems.add(ProblemKind.CLAIM_LOST.of(claim, losses.getOrDefault(claim, "")));
        }
        return problems;
    }

    /**
     * Finds the claims that were created again with an empty volume, as a StatefulSet does, while their deleted one is kept.
     *
     * @param kept the claims whose deleted volume a node keeps
     */
    public static List<HealthProblem> recreated(WorkloadObjects objects, Stream<String> kept) {
        return kept.filter(objects.claims()::hasNewVolume)
                .distinct()
                .sorted()
                .limit(MAX_RECREATED)
                .map(claim -> ProblemKind.CLAIM_RECREATED.of(
                        claim,
                        "The claim %1$s was deleted and created again with an empty volume. Its previous data is kept for up to seven days; restore it with `k3s backup restore --claim %1$s --replace`."
                                .formatted(claim)))
                .toList();
    }

    private static Optional<User> ifUser(JsonNode pod) {
        List<String> claims = Claims.usedBy(pod);
        return claims.isEmpty()
                        || pod.path("metadata").hasNonNull("deletionTimestamp")
                        || List.of("Succeeded", "Failed").contains(text(pod.at("/status/phase")))
                ? Optional.empty()
                : Optional.of(new User(
                        text(pod.at("/metadata/name")),
                        claims,
                        !text(pod.at("/spec/nodeName")).isEmpty()));
    }
}
