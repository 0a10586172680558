package io.kvorum.network.overlay;

import io.kvorum.model.IpFamily;
import io.kvorum.network.NftTables;
import io.kvorum.network.PodChains;
import io.kvorum.network.PodForwarding;
import io.kvorum.process.CommandFailed;

/**
 * The rules that keep the pods of a restore drill from connecting to anything outside the drill. They are in the table of {@link
 * PodForwarding}, so they are loaded and lost together with the masquerading, without which no response returns. Stateless.
 */
public final class DrillRules {
    private static final String CHAIN = "drill";

    private DrillRules() {}

    /** Responses stay allowed, so that the operator can look at an application. The overlay leads only to hosts that joined the drill. */
    public static String script(boolean isDrill) {
        String devices = "{ cni0, %s, %s }".formatted(VxlanDevice.name(IpFamily.IPV4), VxlanDevice.name(IpFamily.IPV6));
        return isDrill
                ? PodChains.replace(
                        CHAIN,
                        "filter hook forward priority filter - 20",
                        "ct direction reply return",
                        "oifname " + devices + " return",
                        "iifname " + devices + " counter reject")
                : PodChains.remove(CHAIN);
    }

    /** Returns true if the host has the rules, which outlast the process. */
    public static boolean areLoaded(IpFamily family) {
        try {
            return NftTables.hasChain(family, PodForwarding.TABLE, CHAIN);
        } catch (CommandFailed _) {
            return false;
        }
    }
}
