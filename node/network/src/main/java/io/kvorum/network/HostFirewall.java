package io.kvorum.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Rules in iptables that accept pods' packets, for machines whose firewall drops what it has no rule for, as Docker's and
 * ufw's do. Only there do they help: a drop counts whatever another table accepts. They stand last, so that what an
 * administrator forbids stays forbidden. One thread.
 */
final class HostFirewall {
    private static final String PREFIX = "KVORUM-";
    private static final List<String> CHAINS = List.of("FORWARD", "INPUT");
    private static final Duration DEADLINE = Duration.ofSeconds(20);
    private static final String LOCK_SECONDS = "5";
    private static final Path LEGACY_TABLES = Path.of("/proc/net/ip_tables_names");

    private final String clusterCidr;
    private final List<String> place;
    /** Our rules as each program lists them, once they are set. */
    private final SortedMap<String, String> complete = new TreeMap<>();

    HostFirewall(String clusterCidr) {
        this(clusterCidr, List.of());
    }

    /** @param place the words of a command that runs another one elsewhere, such as in a network namespace */
    HostFirewall(String clusterCidr, List<String> place) {
        this.clusterCidr = clusterCidr;
        this.place = List.copyOf(place);
    }

    /**
     * Sets what is missing of the rules; others may have removed them together with their own.
     *
     * @throws CommandFailed when iptables refuses
     */
    void ensure() {
        ensure("iptables");
        if (hasLegacyTables()) {
            ensure("iptables-legacy");
        }
    }

    /** The kernel may have two filters, of which the plain name stands for one; a machine's firewall can be in either. */
    private static boolean hasLegacyTables() {
        try {
            return Files.exists(LEGACY_TABLES)
                    && Files.readAllLines(LEGACY_TABLES).contains("filter");
        } catch (IOException unreadable) {
            return false;
        }
    }

    private void ensure(String program) {
        String found = list(program);
        if (found.isEmpty() || !found.equals(complete.get(program))) {
            run(List.of(program + "-restore", "--noflush", "-w", LOCK_SECONDS), script(clusterCidr, found));
            complete.put(program, list(program));
        }
    }

    /** Our rules, and the last one of each chain that leads to them: it may be of a firewall that was switched on later. */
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
     * Fills both chains anew, and leads to them behind all other rules.
     *
     * @param found our rules as {@link #list} has them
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
        // From outside by a Service to another node: the mark is on the first packet alone.
        lines.add("-A KVORUM-FORWARD -m mark --mark 0x4000/0x4000 -j ACCEPT");
        lines.add("-A KVORUM-FORWARD -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT");
        // Cluster DNS and the API, which answer on the node itself.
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
