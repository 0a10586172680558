package io.kvorum.network;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the forwarding of pod traffic: sysctls, masquerading of traffic that leaves the cluster, and host firewall rules. Restores
 * them if they are removed. One owner starts and closes it. Closing leaves them in place, so that pods keep working while the process
 * restarts.
 */
public final class PodForwarding implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PodForwarding.class);
    private static final Duration LOOK = Duration.ofSeconds(10);
    private static final Duration NFT_DEADLINE = Duration.ofSeconds(20);
    private static final String TABLE = "kvorum-pods";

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
    private final CountDownLatch closing = new CountDownLatch(1);
    private boolean isMasqueradingSet;
    private String lastFailure = "";

    /** @param clusterCidr the range of all pods, such as {@code 10.42.0.0/16} */
    public PodForwarding(String clusterCidr, Masquerading masquerading) {
        this.clusterCidr = clusterCidr;
        this.masquerading = masquerading;
        this.firewall = new HostFirewall(clusterCidr);
    }

    /** Returns after the first attempt to apply everything, and keeps checking in the background. */
    public void start() {
        ensure();
        Thread.ofVirtual().name("pod-forwarding").start(this::keep);
    }

    private void keep() {
        try {
            while (!closing.await(LOOK.toMillis(), TimeUnit.MILLISECONDS)) {
                ensure();
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    private void ensure() {
        settings.ensure();
        try {
            masquerade();
            firewall.ensure();
            lastFailure = "";
        } catch (CommandFailed failure) {
            String why = String.valueOf(failure.getMessage());
            if (!why.equals(lastFailure)) {
                lastFailure = why;
                LOG.atError()
                        .addKeyValue("why", why)
                        .addKeyValue(
                                "remedy",
                                "configure the firewall to accept traffic forwarded from and to " + clusterCidr)
                        .log("failed to set the forwarding rules for pods, retrying");
            }
        }
    }

    private void masquerade() {
        if (!isMasqueradingSet || (masquerading == Masquerading.HERE && NftTables.isGone(TABLE))) {
            String rules = masquerading == Masquerading.HERE ? masqueradeRules(clusterCidr) : noRules();
            new Command(List.of("nft", "-f", "-"), rules, NFT_DEADLINE).runOrThrow();
            isMasqueradingSet = true;
        }
    }

    /** Also removes the rules of an earlier run. */
    private static String noRules() {
        return "table ip %1$s\ndelete table ip %1$s\n".formatted(TABLE);
    }

    static String masqueradeRules(String clusterCidr) {
        return noRules() + """
                table ip %2$s {
                  chain postrouting {
                    type nat hook postrouting priority srcnat; policy accept;
                    ip saddr %1$s ip daddr %1$s return
                    ip saddr %1$s ip daddr 224.0.0.0/4 return
                    ip saddr %1$s masquerade fully-random
                  }
                }
                """.formatted(clusterCidr, TABLE);
    }

    @Override
    public void close() {
        closing.countDown();
    }
}
