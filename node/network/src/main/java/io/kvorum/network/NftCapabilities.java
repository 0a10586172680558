package io.kvorum.network;

import io.kvorum.process.Command;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Asks the kernel whether it accepts each nftables expression that Kvorum's rules use. Changes nothing, and needs root. Stateless. */
public final class NftCapabilities {
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final String FILTER = "filter hook input priority 0";
    private static final String SOURCE_NAT = "nat hook postrouting priority 100";
    private static final List<Feature> FEATURES = List.of(
            new Feature("NF_TABLES_IPV4", FILTER, "meta mark set meta mark or 0x4000"),
            new Feature("NFT_NAT", "nat hook prerouting priority -100", "meta l4proto tcp dnat to 192.0.2.1:80"),
            new Feature("NFT_MASQ", SOURCE_NAT, "masquerade fully-random"),
            new Feature("NFT_CT", FILTER, "ct state established accept"),
            new Feature("NF_CONNTRACK_MARK", FILTER, "ct mark set ct mark or 0x2000"),
            new Feature("NFT_FIB_IPV4", FILTER, "fib daddr type local accept"),
            new Feature("NFT_REJECT", FILTER, "meta l4proto tcp reject with tcp reset"),
            new Feature("NFT_NUMGEN", FILTER, "numgen random mod 2 vmap { 0 : accept, 1 : drop }"),
            new Feature("NFT_HASH", FILTER, "jhash ip saddr mod 2 seed 0x1 vmap { 0 : accept, 1 : drop }"),
            new Feature("NFT_LIMIT", FILTER, "limit rate 10/second accept"),
            new Feature("NFT_COUNTER", FILTER, "counter accept"));
    /** Only the source-hash scheduler, the log of network policies and the standby use these. */
    public static final List<String> OPTIONAL = List.of("NFT_HASH", "NFT_LIMIT", "NF_CONNTRACK_MARK");

    /** A kernel option, and a rule that needs it. */
    private record Feature(String option, String hook, String rule) {
        String chain() {
            return " chain %s {\n  type %s;\n  %s\n }\n".formatted(option, hook, rule);
        }
    }

    private NftCapabilities() {}

    /**
     * Returns the names of the missing kernel options, without the prefix {@code CONFIG_}.
     *
     * @throws io.kvorum.process.CommandFailed if nft cannot be run
     */
    public static List<String> missing(String nft) {
        return accepts(nft, FEATURES)
                ? List.of()
                : FEATURES.stream()
                        .filter(feature -> !accepts(nft, List.of(feature)))
                        .map(Feature::option)
                        .toList();
    }

    private static boolean accepts(String nft, List<Feature> features) {
        String script = features.stream()
                .map(Feature::chain)
                .collect(Collectors.joining("", "table ip kvorum-trial {\n", "}\n"));
        return new Command(List.of(nft, "--check", "-f", "-"), script, DEADLINE)
                .run()
                .succeeded();
    }
}
