package io.kvorum.network.proxy;

import io.kvorum.model.IpFamily;
import io.kvorum.model.UrlHost;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Deletes stale conntrack entries, which would otherwise override the current rules: UDP flows to removed backends, and all flows to
 * unreachable nodes. Not thread-safe.
 */
final class ConntrackCleanup {
    private static final Logger LOG = LoggerFactory.getLogger(ConntrackCleanup.class);
    private static final Duration DEADLINE = Duration.ofSeconds(10);

    private final List<String> place;
    private SortedSet<UdpFlow> datagrams = Collections.emptySortedSet();
    private SortedSet<String> backends = Collections.emptySortedSet();
    private boolean isFailing;

    ConntrackCleanup() {
        this(List.of());
    }

    /** @param place a command prefix, for example to enter a network namespace */
    ConntrackCleanup(List<String> place) {
        this.place = List.copyOf(place);
    }

    /**
     * Call only after the new rules are loaded, or conntrack would record the old backend again.
     *
     * @param silent the addresses of endpoints on unreachable nodes
     */
    void follow(List<ServicePortRules> rules, Set<String> silent) {
        SortedSet<String> backendsNow = rules.stream()
                .flatMap(rule -> rule.backends().stream())
                .map(Backend::address)
                .collect(Collectors.toCollection(TreeSet::new));
        SortedSet<String> replaced = new TreeSet<>(backends);
        replaced.removeAll(backendsNow);
        replaced.retainAll(silent);
        backends = backendsNow;

        SortedSet<UdpFlow> datagramsNow = UdpFlow.of(rules);
        SortedSet<UdpFlow> gone = new TreeSet<>(datagrams);
        gone.removeAll(datagramsNow);
        gone.removeIf(flow -> replaced.contains(flow.backend()));
        datagrams = datagramsNow;

        List<List<String>> commands = new ArrayList<>();
        // The next packet of an open connection then reaches another pod, which resets it, so that the client can
        // reconnect. A connection that is being opened gets a reachable backend.
        replaced.forEach(address -> commands.add(List.of(
                "conntrack",
                "-D",
                "-f",
                IpFamily.of(address).select("ipv4", "ipv6"),
                "--dst-nat=" + UrlHost.of(address))));
        gone.forEach(flow -> commands.add(flow.forget()));
        forget(commands);
    }

    void delete(List<UdpFlow> flows) {
        forget(flows.stream().map(UdpFlow::forget).toList());
    }

    private void forget(List<List<String>> commands) {
        try {
            for (List<String> words : commands) {
                List<String> command = new ArrayList<>(place);
                command.addAll(words);
                new Command(command, "", DEADLINE).run();
                isFailing = false;
            }
        } catch (CommandFailed failure) {
            LOG.atLevel(isFailing ? Level.DEBUG : Level.WARN)
                    .addKeyValue("reason", failure.getMessage())
                    .log(
                            "failed to delete stale conntrack entries; traffic may go to terminated pods until they expire");
            isFailing = true;
        }
    }
}
