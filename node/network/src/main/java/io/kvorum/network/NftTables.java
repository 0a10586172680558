package io.kvorum.network;

import java.time.Duration;

/** Access to the host's nftables tables. Stateless. */
public final class NftTables {
    private static final Duration DEADLINE = Duration.ofSeconds(20);

    private NftTables() {}

    /**
     * Returns true if the table was removed after it was loaded. A firewall reload often starts with {@code nft flush ruleset}, which
     * removes all tables.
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
