package io.kvorum.controlplane;

import io.kvorum.apiserver.admission.plugin.NodeTolerationDefaults;
import io.kvorum.controllers.manager.ControllersConfig;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Timings that determine how soon a failed node's pods are rescheduled. Immutable.
 *
 * @param leaseRenewal the interval at which a node renews its Lease
 * @param nodeGrace the time without a renewal before the node is marked unreachable
 * @param podsStay the default toleration of pods for such a node
 * @param hostSilence the time without a response to probes before a host counts as down; empty if only heartbeats count
 */
public record FailoverProfile(
        Duration leaseRenewal, Duration nodeGrace, Duration podsStay, Optional<Duration> hostSilence) {
    private static final Logger LOG = LoggerFactory.getLogger(FailoverProfile.class);

    /** Upstream's timings: a short outage moves no pods, and failover after a power loss takes six minutes. */
    private static final FailoverProfile STANDARD = new FailoverProfile(
            Duration.ofSeconds(10), Duration.ofSeconds(40), Duration.ofMinutes(5), Optional.empty());

    /**
     * For a small site that must keep running when a host fails. The limit allows for a network interruption of 3 s and the ARP retry
     * after it. Heartbeats keep upstream's timings, because they also stop while Kvorum restarts.
     */
    private static final FailoverProfile EDGE = new FailoverProfile(
            STANDARD.leaseRenewal, STANDARD.nodeGrace, STANDARD.podsStay, Optional.of(Duration.ofMillis(4500)));

    public static FailoverProfile of(boolean isEdge) {
        return isEdge ? EDGE : STANDARD;
    }

    /** Describes a default in seconds, for the flags reference. */
    static String describe(Function<FailoverProfile, Duration> setting, String unit) {
        return setting.apply(STANDARD).toSeconds() + unit;
    }

    ControllersConfig applyTo(ControllersConfig config) {
        return config.withNodeMonitorGrace(nodeGrace);
    }

    NodeTolerationDefaults lostNodes() {
        int seconds = (int) podsStay.toSeconds();
        return new NodeTolerationDefaults(seconds, seconds);
    }

    /** Logs the profile, unless it is the default. */
    public void announce() {
        hostSilence.ifPresent(limit -> LOG.atInfo()
                .addKeyValue("duration", limit)
                .log("fast pod failover is enabled: a network outage of this length also evicts pods"));
    }
}
