package io.kvorum.network;

import io.kvorum.model.IpFamily;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds iptables rules that accept pod traffic on hosts whose firewall drops by default, as Docker and ufw do. They must be in iptables,
 * because a drop there overrides an accept in any other table. They follow the administrator's rules, but precede one that
 * rejects all remaining packets. Not thread-safe.
 */
final class HostFirewall {
    private static final Logger LOG = LoggerFactory.getLogger(HostFirewall.class);
    private static final String PREFIX = "KVORUM-";
    private static final List<String> CHAINS = List.of("FORWARD", "INPUT");
    private static final Duration DEADLINE = Duration.ofSeconds(20);
    private static final String LOCK_SECONDS = "5";

    private static final Pattern UNCONDITIONAL = Pattern.compile(
            "-A \\S+ (?:-m comment --comment (?:\"[^\"]*\"|\\S+) )?-[jg] (\\S+)(?: --reject-with \\S+)?");

    private final String clusterCidr;
    private final List<String> place;
    /** Our complete rules, as each iptables binary lists them. */
    private final SortedMap<String, List<String>> complete = new TreeMap<>();

    HostFirewall(String clusterCidr) {
        this(clusterCidr, List.of());
    }

    /** @param place a command prefix, for example to enter a network namespace */
    HostFirewall(String clusterCidr, List<String> place) {
        this.clusterCidr = clusterCidr;
        this.place = List.copyOf(place);
    }

    /**
     * Restores missing rules, which a firewall may have flushed with its own. Returns false if none was missing.
     *
     * @throws CommandFailed if iptables fails
     */
    boolean ensure() {
        String program = IpFamily.of(clusterCidr).select("iptables", "ip6tables");
        boolean isRestored = ensure(program);
        return (hasLegacyTables() && ensure(program + "-legacy")) || isRestored;
    }

    /**
     * Returns true if the host has legacy iptables tables. The host's firewall may use either the nft or the legacy backend, and the
     * plain iptables command covers only one of them.
     */
    boolean hasLegacyTables() {
        Path tables = Path.of("/proc/net", IpFamily.of(clusterCidr).select("ip_tables_names", "ip6_tables_names"));
        try {
            return Files.exists(tables) && Files.readAllLines(tables).contains("filter");
        } catch (IOException unreadable) {
            return false;
        }
    }

    private boolean ensure(String program) {
        List<String> found = list(program);
        if (ownRules(found).equals(complete.get(program)) && CHAINS.stream().allMatch(chain -> hasJump(found, chain))) {
            return false;
        }
        run(List.of(program + "-restore", "--noflush", "-w", LOCK_SECONDS), script(found));
        if (complete.put(program, ownRules(list(program))) != null) {
            LOG.atInfo().addKeyValue("program", program).log("restored the host firewall's rules for pods");
        }
        return true;
    }

    private List<String> list(String program) {
        return run(List.of(program, "-w", LOCK_SECONDS, "-S"), "").lines().toList();
    }

    private static List<String> ownRules(List<String> all) {
        return all.stream().filter(line -> line.startsWith("-A " + PREFIX)).toList();
    }

    private static List<String> rulesOf(List<String> all, String chain) {
        return all.stream().filter(line -> line.startsWith("-A " + chain + " ")).toList();
    }

    private static String jump(String chain) {
        return "-A " + chain + " -j " + PREFIX + chain;
    }

    private static boolean hasJump(List<String> all, String chain) {
        List<String> rules = rulesOf(all, chain);
        int position = jumpPosition(all, chain);
        return rules.indexOf(jump(chain)) == position && rules.lastIndexOf(jump(chain)) == position;
    }

    /** Returns the number of other rules that must precede the jump. */
    private static int jumpPosition(List<String> all, String chain) {
        return (int) rulesOf(all, chain).stream()
                .filter(rule -> !rule.equals(jump(chain)))
                .takeWhile(rule -> !rejectsAll(all, rule))
                .count();
    }

    /** Follows jumps, as to ufw's chain for its default policy. The kernel permits no loop of chains. */
    private static boolean rejectsAll(List<String> all, String rule) {
        Matcher unconditional = UNCONDITIONAL.matcher(rule);
        if (!unconditional.matches()) {
            return false;
        }
        String target = unconditional.group(1);
        return target.equals("REJECT")
                || target.equals("DROP")
                || rulesOf(all, target).stream()
                        // A chain that returns some packets is a filter, not the end of the firewall.
                        .takeWhile(inner -> !inner.contains(" -j RETURN"))
                        .anyMatch(inner -> rejectsAll(all, inner));
    }

    /** Refills both chains, and moves the jumps to their positions. */
    private String script(List<String> found) {
        List<String> lines = new ArrayList<>(List.of("*filter", ":KVORUM-FORWARD - [0:0]", ":KVORUM-INPUT - [0:0]"));
        for (String chain : CHAINS) {
            found.stream().filter(jump(chain)::equals).forEach(rule -> lines.add(rule.replaceFirst("-A", "-D")));
            lines.add("-I %s %d -j %s%s".formatted(chain, jumpPosition(found, chain) + 1, PREFIX, chain));
        }
        lines.add("-A KVORUM-FORWARD -s " + clusterCidr + " -j ACCEPT");
        lines.add("-A KVORUM-FORWARD -d " + clusterCidr + " -j ACCEPT");
        // External traffic that a Service sends to another node. Only the first packet is marked.
        lines.add("-A KVORUM-FORWARD -m mark --mark 0x4000/0x4000 -j ACCEPT");
        lines.add("-A KVORUM-FORWARD -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT");
        // Cluster DNS and the API server, which listen on the node itself.
        lines.add("-A KVORUM-INPUT -s " + clusterCidr + " -m conntrack --ctstate DNAT -j ACCEPT");
        lines.add("COMMIT");
        return lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    }

    private String run(List<String> words, String input) {
        List<String> command = new ArrayList<>(place);
        command.addAll(words);
        return new Command(command, input, DEADLINE).runOrThrow();
    }
}
