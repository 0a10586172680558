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
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds iptables rules that accept pod traffic on hosts whose firewall drops by default, as Docker and ufw do. They must be in iptables,
 * because a drop there overrides an accept in any other table. They come last, so that the administrator's rules take precedence. Not
 * thread-safe.
 */
final class HostFirewall {
    private static final Logger LOG = LoggerFactory.getLogger(HostFirewall.class);
    private static final String PREFIX = "KVORUM-";
    private static final List<String> CHAINS = List.of("FORWARD", "INPUT");
    private static final Duration DEADLINE = Duration.ofSeconds(20);
    private static final String LOCK_SECONDS = "5";

    private final String clusterCidr;
    private final List<String> place;
    /** Our complete rules, as each iptables binary lists them. */
    private final SortedMap<String, String> complete = new TreeMap<>();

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
        String found = list(program);
        if (found.isEmpty() || !found.equals(complete.get(program))) {
            run(List.of(program + "-restore", "--noflush", "-w", LOCK_SECONDS), script(clusterCidr, found));
            if (complete.put(program, list(program)) != null) {
                LOG.atInfo().addKeyValue("program", program).log("restored the host firewall's rules for pods");
            }
            return true;
        }
        return false;
    }

    /** Our rules, and the last rule of each chain that jumps to them, which may belong to a firewall that was enabled later. */
    private String list(String program) {
        List<String> all =
                run(List.of(program, "-w", LOCK_SECONDS, "-S"), "").lines().toList();
        List<String> ours = new ArrayList<>(
                all.stream().filter(line -> line.contains(PREFIX)).toList());
        for (String chain : CHAINS) {
            all.stream()
                    .filter(line -> line.startsWith("-A " + chain + " "))
                    .reduce((earlier, later) -> later)
                    .ifPresent(ours::add);
        }
        return String.join("\n", ours);
    }

    /**
     * Refills both chains and jumps to them after all other rules.
     *
     * @param found our rules, from {@link #list}
     */
    static String script(String clusterCidr, String found) {
        List<String> lines = new ArrayList<>(List.of("*filter", ":KVORUM-FORWARD - [0:0]", ":KVORUM-INPUT - [0:0]"));
        for (String chain : CHAINS) {
            String jump = chain + " -j " + PREFIX + chain;
            if (found.lines().anyMatch(("-A " + jump)::equals)) {
                lines.add("-D " + jump);
            }
            lines.add("-A " + jump);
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
