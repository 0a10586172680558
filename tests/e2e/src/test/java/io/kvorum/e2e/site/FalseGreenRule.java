package io.kvorum.e2e.site;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Judges the status and the notifications by a client's outage: after 60 s the status is not healthy and names a host of the fault,
 * and a notification follows within 60 s more.
 *
 * @param nodes the node names of the fault's hosts
 * @param repaired the end of the fault
 */
record FalseGreenRule(
        Fault fault, List<String> nodes, Instant repaired, List<HealthObserver.Sample> samples, Receiver receiver) {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    /** An outage ends with the response to a request that was sent this much earlier at most. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(4);

    Optional<String> violation(Outage outage) {
        Instant due = outage.start().plus(LIMIT);
        List<HealthObserver.Sample> judged = samples.stream()
                .filter(sample -> sample.start().isAfter(due)
                        && sample.end().plus(REQUEST_TIMEOUT).isBefore(outage.end()))
                .toList();
        return judged.stream()
                .filter(sample -> sample.isHealthy() || (sample.end().isBefore(repaired) && !namesAHost(sample)))
                .findFirst()
                .map(sample -> "false green: the outage at %s has the status %s".formatted(outage, sample))
                .or(() -> Optional.of(notificationDue(due))
                        .filter(time -> time.isBefore(outage.end()) && hasRunSince(outage.start(), judged))
                        .filter(time -> !receiver.hadProblemAt(time))
                        .map(time -> "false green: the outage at %s was not notified by %s".formatted(outage, time)));
    }

    /** Hosts without an address can send nothing, so both limits then start with the return of the DHCP server. */
    private Instant notificationDue(Instant statusDue) {
        boolean hasNoAddress = fault.kind() == Fault.Kind.LATE_DHCP || fault.kind() == Fault.Kind.NEW_LEASES;
        return hasNoAddress ? repaired.plus(LIMIT.multipliedBy(2)) : statusDue.plus(LIMIT);
    }

    private boolean namesAHost(HealthObserver.Sample sample) {
        return nodes.stream().anyMatch(sample.problems()::contains);
    }

    /** Without a running server, only a missing heartbeat can report the outage. */
    private boolean hasRunSince(Instant start, List<HealthObserver.Sample> judged) {
        return !judged.isEmpty()
                && judged.getFirst().start().isBefore(start.plus(LIMIT).plus(REQUEST_TIMEOUT.multipliedBy(3)));
    }
}
