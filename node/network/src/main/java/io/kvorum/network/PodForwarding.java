package io.kvorum.network;

import io.kvorum.model.IpFamily;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.network.kernel.KernelCallFailed;
import io.kvorum.network.kernel.LegacyFilterTable;
import io.kvorum.network.kernel.NetworkDevice;
import io.kvorum.network.kernel.RuleCounter;
import io.kvorum.process.CommandFailed;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the pod traffic of one IP family: sysctls, masquerading of traffic that leaves the cluster, and host firewall rules. Restores
 * them if they are removed. One owner starts and closes it. Closing leaves them in place, so that pods keep working while the process
 * restarts.
 */
public final class PodForwarding implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PodForwarding.class);

    /** The interval for the state whose changes the kernel does not count: sysctls and legacy iptables. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);

    /** Also has the overlay's rules. */
    public static final String TABLE = "kvorum-pods";

    /** The component that masquerades traffic that leaves the cluster. */
    public enum Masquerading {
        HERE,
        /** No component, except for connections through a Service. */
        NOWHERE,
        /** A third-party pod network. */
        ELSEWHERE
    }

    private final String clusterCidr;

    private final KernelSettings settings;
    private final IpFamily family;
    private final String baseRules;
    private final RuleCounter counter;
    private final HostFirewall firewall;
    private final BackgroundTask task;
    private boolean isMasqueradingSet;
    private int firewallGeneration;

    /** The fingerprint of the legacy table when it was last found complete. */
    private Optional<String> legacyFingerprint = Optional.empty();

    private long nextPollNanos = System.nanoTime();
    private volatile String overlayRules = "";
    private String loadedOverlayRules = "";

    /**
     * @param clusterCidr the range of all pods, such as {@code 10.42.0.0/16}
     * @param guardRules a script with further rules that must exist before any pod runs
     */
    public PodForwarding(String clusterCidr, Masquerading masquerading, String guardRules) {
        this.family = IpFamily.of(clusterCidr);
        this.settings = KernelSettings.forwarding(family);
        this.counter = new RuleCounter(family, TABLE);
        this.baseRules = masquerading == Masquerading.ELSEWHERE
                ? noRules()
                : masqueradeRules(clusterCidr, masquerading) + guardRules;
        this.clusterCidr = clusterCidr;

        this.firewall = new HostFirewall(clusterCidr);
        this.task = BackgroundTask.named("pod-forwarding")
                .after(NetworkDevice.CHECK_INTERVAL)
                .every(NetworkDevice.CHECK_INTERVAL)
                .backoff(Duration.ofSeconds(1), POLL_INTERVAL)
                .expecting(NetworkUpdateFailed.class)
                .uninterruptible()
                .build(this::ensure);
    }

    /** Returns after the first attempt to apply everything, and keeps checking in the background. */
    public void start() {
        try {
            ensure();
        } catch (NetworkUpdateFailed failure) {
            task.wake(); // The task retries and reports it.
        }
        task.start();
    }

    /**
     * Loads the overlay's rules in the background. Those of an earlier process stay until the first call. Any thread may call it.
     *
     * @param script replaces the overlay's chains in {@link #TABLE}
     */
    public void setOverlayRules(String script) {
        if (!script.equals(overlayRules)) {
            overlayRules = script;
            task.wake();
        }
    }

    private void ensure() {
        boolean isPollDue = System.nanoTime() - nextPollNanos >= 0;
        if (isPollDue) {
            nextPollNanos = System.nanoTime() + POLL_INTERVAL.toNanos();
            settings.ensure();
        }
        try {
            masquerade();
            try {
                checkFirewall(isPollDue);
            } finally {
                loadOverlayRules();
            }
        } catch (CommandFailed | KernelCallFailed failure) {
            throw new NetworkUpdateFailed(
                    "failed to set the forwarding rules for pods (configure the firewall to accept traffic forwarded from and to %s)"
                            .formatted(clusterCidr),
                    failure);
        }
    }

    private void checkFirewall(boolean isPollDue) {
        int generation = RuleCounter.generation();
        boolean checksLegacy = isPollDue && firewall.hasLegacyTables();
        Optional<String> fingerprint = checksLegacy ? LegacyFilterTable.fingerprint(family) : Optional.empty();
        if (generation != firewallGeneration
                || (checksLegacy && (fingerprint.isEmpty() || !fingerprint.equals(legacyFingerprint)))) {
            legacyFingerprint = Optional.empty();
            boolean isRestored = firewall.ensure();
            firewallGeneration = generation;
            // A second flush would bring back the fingerprint from before the repair.
            legacyFingerprint = isRestored ? Optional.empty() : fingerprint;
        }
    }

    private void masquerade() {
        if (isMasqueradingSet
                && counter.hasFewerThan(() -> (baseRules + loadedOverlayRules)
                        .lines()
                        .filter(line -> line.startsWith("add rule"))
                        .count())) {
            LOG.atWarn()
                    .addKeyValue("family", family)
                    .log("the pod network's rules were removed, for example by nft flush ruleset; reloading them");
            isMasqueradingSet = false;
        }
        if (!isMasqueradingSet) {
            NftTables.load(family, baseRules);
            isMasqueradingSet = true;
            loadedOverlayRules = "";
        }
    }

    private void loadOverlayRules() {
        String wanted = overlayRules;
        if (!wanted.equals(loadedOverlayRules)) {
            NftTables.load(family, wanted);
            loadedOverlayRules = wanted;
        }
    }

    /** Also removes the rules of an earlier run. */
    private static String noRules() {
        return "table ip %1$s\ndelete table ip %1$s\n".formatted(TABLE);
    }

    private static String masqueradeRules(String clusterCidr, Masquerading masquerading) {
        String fromPods = "ip saddr " + clusterCidr;
        return "add table ip %s\n".formatted(TABLE)
                + PodChains.replace(
                        "postrouting",
                        "nat hook postrouting priority srcnat",
                        "%s ip daddr %s return".formatted(fromPods, clusterCidr),
                        "%s ip daddr %s return"
                                .formatted(fromPods, IpFamily.of(clusterCidr).multicastCidr()),
                        "%s %smasquerade fully-random"
                                .formatted(fromPods, masquerading == Masquerading.HERE ? "" : "ct status dnat "));
    }

    @Override
    public void close() {
        task.cancel();
    }
}
