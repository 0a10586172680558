package io.kvorum.network;

import io.kvorum.model.IpFamily;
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
        String emptyChain = """
                add chain ip %1$s %2$s { type filter hook forward priority filter - 20; policy accept; }
                flush chain ip %1$s %2$s
                """;
        String rest = isDrill ? """
                add rule ip %1$s %2$s ct direction reply return
                add rule ip %1$s %2$s oifname { "cni0", "flannel.1", "flannel-v6.1" } return
                add rule ip %1$s %2$s iifname { "cni0", "flannel.1", "flannel-v6.1" } counter reject
                """ : "delete chain ip %1$s %2$s\n";
        return String.format(emptyChain + rest, PodForwarding.TABLE, CHAIN);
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
