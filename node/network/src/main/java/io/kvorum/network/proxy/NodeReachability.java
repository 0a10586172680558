package io.kvorum.network.proxy;

import java.time.Duration;

/**
 * Decides from probe results whether the pods of one node can receive traffic. Times are from {@link System#nanoTime}. Not thread-safe.
 *
 * <pre>
 *   reachable -- the host is silent, or it refuses probes while its pod network is silent --> lost
 *   lost      -- the kubelet accepts all probes for the hold time                         --> reachable
 * </pre>
 *
 * A host refuses probes both while Kvorum restarts and after a reboot, but only a restart preserves its address in the pod network. After
 * a reboot, its {@link TrafficGate} refuses probes until its endpoints are current. An address that has never responded proves nothing,
 * because a firewall may be dropping the probes.
 */
final class NodeReachability {
    /** The destination of a probe. */
    enum Address {
        HOST,
        POD_NETWORK
    }

    /** Result of a probe. */
    enum Answer {
        /** The kubelet accepted the connection. */
        TAKEN,
        /** The host is up, and its pods may be running while the kubelet restarts. */
        REFUSED
    }

    /** The first hold time, in which this node and its ingress controller also receive the endpoints that the other node has seen. */
    static final Duration MIN_HOLD = Duration.ofSeconds(2);

    static final Duration MAX_HOLD = Duration.ofSeconds(16);
    /** The hold time doubles if a node is lost again within this time of its return. */
    static final Duration FLAP_WINDOW = Duration.ofSeconds(30);

    private final ProbeSeries host;
    private final ProbeSeries podNetwork;
    private boolean hasTaken;
    private boolean isRefusing;
    private boolean hasPodNetworkAnswered;
    private boolean isLost;
    private long holdNanos;
    /** The last time at which a lost node failed a probe. */
    private long failedAt;

    private long returnedAt;

    NodeReachability(long firstAt) {
        this.host = new ProbeSeries(firstAt);
        this.podNetwork = new ProbeSeries(firstAt);
        this.returnedAt = firstAt - FLAP_WINDOW.toNanos();
    }

    /** The time until the next probe; zero or less if one is due. */
    long nanosUntilNext(Address address, long now) {
        return address == Address.HOST || needsPodNetworkProbes()
                ? series(address).nanosUntilNext(now)
                : Long.MAX_VALUE;
    }

    /** The pod network is probed until its first response, and then only while the kubelet does not accept probes. */
    private boolean needsPodNetworkProbes() {
        return hasTaken && !isLost && (!hasPodNetworkAnswered || isRefusing || host.isOverdue());
    }

    private ProbeSeries series(Address address) {
        return address == Address.HOST ? host : podNetwork;
    }

    /**
     * Call for each probe, when it is due and all responses so far have been {@linkplain #answered reported}.
     *
     * @param usual the probe interval while the node responds, or has been silent for long
     */
    void asked(Address address, long now, Duration usual) {
        series(address).sent(now, usual);
        boolean hasRebooted = isRefusing && hasPodNetworkAnswered && podNetwork.isSilent();
        if (hasRebooted || (host.isSilent() && hasResponded())) {
            markLost(now);
        }
    }

    private void markLost(long now) {
        if (!isLost) {
            boolean isFlapping = now - returnedAt < FLAP_WINDOW.toNanos();
            holdNanos = Math.clamp(isFlapping ? 2 * holdNanos : 0, MIN_HOLD.toNanos(), MAX_HOLD.toNanos());
        }
        isLost = true;
        hasPodNetworkAnswered = false;
        failedAt = now;
    }

    /** @param askedAt the start time of the probe that got this response; a later probe may have started meanwhile */
    void answered(Address address, Answer answer, long askedAt, long now, Duration usual) {
        series(address).answered(askedAt, now, usual);
        if (address == Address.POD_NETWORK) {
            hasPodNetworkAnswered = true;
            return;
        }
        // A firewall may refuse all probes on the node's behalf, so refusals count only after an accepted probe.
        if (hasTaken && (isRefusing || answer == Answer.REFUSED)) {
            failedAt = now;
        }
        isRefusing = answer == Answer.REFUSED;
        hasTaken |= !isRefusing;
        if (!isRefusing && hasPodNetworkAnswered) {
            podNetwork.clearMisses();
        }
        if (isLost && now - failedAt >= holdNanos) {
            isLost = false;
            returnedAt = now;
        }
    }

    /** @param mayEndpointsBeStale true if a node that fails all probes is unreachable, although a firewall could be the cause */
    boolean isUnreachable(boolean mayEndpointsBeStale) {
        return isLost || (mayEndpointsBeStale && !hasTaken && (isRefusing || host.isSilent()));
    }

    /** Returns true if the host refuses probes that its kubelet has accepted before. */
    boolean isStopped() {
        return hasTaken && isRefusing;
    }

    /** Returns true if the host has ever responded. */
    boolean hasResponded() {
        return hasTaken || isRefusing;
    }

    /** The time for which the host has not responded at all; zero if it responds. */
    Duration silence() {
        return host.silence();
    }
}
