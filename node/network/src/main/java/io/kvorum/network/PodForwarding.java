package io.kvorum.network;

import io.kvorum.model.task.BackgroundTask;
import java.time.Duration;
import java.util.List;

/**
 * Maintains the forwarding of pod traffic: sysctls, masquerading of traffic that leaves the cluster, and host firewall rules. Restores
 * them if they are removed. One owner starts and closes it. Closing leaves them in place, so that pods keep working while the process
 * restarts.
 */
public final class PodForwarding implements AutoCloseable {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);
    private static final Duration NFT_DEADLINE = Duration.ofSeconds(20);

    /** Also has the overlay's rules. Releases without them replace this table at startup, so a rollback removes them. */
    public static final String TABLE = "kvorum-pods";

    /** The component that masquerades traffic that leaves the cluster. */
    public enum Masquerading {
        HERE,
        /** A third-party pod network. */
        ELSEWHERE
    }

    private final String clusterCidr;
    private final Masquerading masquerading;
    private final KernelSettings settings = KernelSettings.forwarding();
    private final HostFirewall firewall;
    private final BackgroundTask task;
    private boolean isMasqueradingSet;
    private volatile String overlayRules = "";
    private String loadedOverlayRules = "";

    /** @param clusterCidr the range of all pods, such as {@code 10.42.0.0/16} */
    public PodForwarding(String clusterCidr, Masquerading masquerading) {
        this.clusterCidr = clusterCidr;
        this.masquerading = masquerading;
        this.firewall = new HostFirewall(clusterCidr);
        this.task = BackgroundTask.named("pod-forwarding")
                .after(CHECK_INTERVAL)
                .every(CHECK_INTERVAL)
                .backoff(Duration.ofSeconds(1), CHECK_INTERVAL)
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
        settings.ensure();
        try {
            masquerade();
            try {
                firewall.ensure();
            } finally {
                loadOverlayRules();
            }
        } catch (CommandFailed failure) {
            throw new NetworkUpdateFailed(
                    "failed to set the forwarding rules for pods (configure the firewall to accept traffic forwarded from and to %s)"
                            .formatted(clusterCidr),
                    failure);
        }
    }

    private void masquerade() {
        if (!isMasqueradingSet || (masquerading == Masquerading.HERE && NftTables.isGone(TABLE))) {
            String rules = masquerading == Masquerading.HERE ? masqueradeRules(clusterCidr) : noRules();
            new Command(List.of("nft", "-f", "-"), rules, NFT_DEADLINE).runOrThrow();
            isMasqueradingSet = true;
            loadedOverlayRules = "";
        }
    }

    private void loadOverlayRules() {
        String wanted = overlayRules;
        if (!wanted.equals(loadedOverlayRules)) {
            new Command(List.of("nft", "-f", "-"), wanted, NFT_DEADLINE).runOrThrow();
            loadedOverlayRules = wanted;
        }
    }

    /** Also removes the rules of an earlier run. */
    private static String noRules() {
        return "table ip %1$s\ndelete table ip %1$s\n".formatted(TABLE);
    }

    static String masqueradeRules(String clusterCidr) {
        return """
                add table ip %2$s
                add chain ip %2$s postrouting { type nat hook postrouting priority srcnat; policy accept; }
                flush chain ip %2$s postrouting
                add rule ip %2$s postrouting ip saddr %1$s ip daddr %1$s return
                add rule ip %2$s postrouting ip saddr %1$s ip daddr 224.0.0.0/4 return
                add rule ip %2$s postrouting ip saddr %1$s masquerade fully-random
                """.formatted(clusterCidr, TABLE);
    }

    @Override
    public void close() {
        task.cancel();
    }
}
