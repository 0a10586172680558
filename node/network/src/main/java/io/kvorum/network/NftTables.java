package io.kvorum.network;

import io.kvorum.model.IpFamily;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** Access to the host's nftables tables. Stateless. */
public final class NftTables {
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    private static final Pattern KEYWORD = Pattern.compile("(?<=\\s)ip(?= )");

    private NftTables() {}

    /** Runs a script as one transaction. Scripts are written with nft's IPv4 keywords, and with addresses of the given family. */
    public static void load(IpFamily family, String script) {
        if (!script.isEmpty()) {
            new Command(List.of("nft", "-f", "-"), inFamily(family, script), DEADLINE).runOrThrow();
        }
    }

    /** Converts a script as {@link #load} does. */
    public static String inFamily(IpFamily family, String script) {
        return family == IpFamily.IPV4
                ? script
                : KEYWORD.matcher(script).replaceAll("ip6").replace("ipv4_addr", "ipv6_addr");
    }

    /** @throws CommandFailed if nft cannot be run */
    public static boolean hasChain(IpFamily family, String table, String chain) {
        return Command.of(DEADLINE, "nft", "list", "chain", family.select("ip", "ip6"), table, chain)
                .run()
                .succeeded();
    }

    /**
     * Returns true if the table was removed after it was loaded. A firewall reload often starts with {@code nft flush ruleset}, which
     * removes all tables.
     */
    public static boolean isGone(IpFamily family, String name) {
        try {
            Command.Outcome listed =
                    Command.of(DEADLINE, "nft", "list", "tables").run();
            return listed.succeeded()
                    && listed.output().lines().noneMatch(inFamily(family, "table ip " + name)::equals);
        } catch (CommandFailed unknown) {
            return false;
        }
    }
}
