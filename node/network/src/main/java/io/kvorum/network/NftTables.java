package io.kvorum.network;

import java.time.Duration;

/** The tables of nftables on this machine. Stateless. */
public final class NftTables {
    private static final Duration DEADLINE = Duration.ofSeconds(20);

    private NftTables() {}

    /**
     * Whether somebody has removed this table since it was loaded: a firewall's reload often begins with
     * {@code nft flush ruleset}, which takes everybody's rules.
     */
    public static boolean isGone(String name) {
        try {
            Command.Outcome listed =
                    Command.of(DEADLINE, "nft", "list", "tables", "ip").run();
            return listed.succeeded() && listed.output().lines().noneMatch(("table ip " + name)::equals);
        } catch (CommandFailed unknown) {
            return false;
        }
    }
}
