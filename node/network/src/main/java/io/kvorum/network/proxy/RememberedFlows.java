package io.kvorum.network.proxy;

import io.kvorum.network.Command;
import io.kvorum.network.CommandFailed;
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

/**
 * What the kernel remembers of callers and the backends they got, and follows whatever the rules say by now. It is made to
 * forget datagrams to backends that are gone, and all that goes to nodes that do not answer. One thread.
 */
final class RememberedFlows {
    private static final Logger LOG = LoggerFactory.getLogger(RememberedFlows.class);
    private static final Duration DEADLINE = Duration.ofSeconds(10);

    private final List<String> place;
    private SortedSet<DatagramFlow> datagrams = Collections.emptySortedSet();
    private SortedSet<String> backends = Collections.emptySortedSet();

    RememberedFlows() {
        this(List.of());
    }

    /** @param place the words of a command that runs another one elsewhere, such as in a network namespace */
    RememberedFlows(List<String> place) {
        this.place = List.copyOf(place);
    }

    /**
     * Only after the new rules are in force, or the kernel would learn the old way again.
     *
     * @param silent addresses of endpoints on nodes that do not answer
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

        SortedSet<DatagramFlow> datagramsNow = DatagramFlow.of(rules);
        SortedSet<DatagramFlow> gone = new TreeSet<>(datagrams);
        gone.removeAll(datagramsNow);
        gone.removeIf(flow -> replaced.contains(flow.backend()));
        datagrams = datagramsNow;

        List<List<String>> commands = new ArrayList<>();
        // The next packet of an open connection then gets to another pod, which refuses it: its caller can begin anew.
        // A connection that is being opened gets a backend that answers.
        replaced.forEach(address -> commands.add(List.of("conntrack", "-D", "--dst-nat=" + address)));
        gone.forEach(flow -> commands.add(flow.forget()));
        forget(commands);
    }

    private void forget(List<List<String>> commands) {
        try {
            for (List<String> words : commands) {
                List<String> command = new ArrayList<>(place);
                command.addAll(words);
                new Command(command, "", DEADLINE).run();
            }
        } catch (CommandFailed failure) {
            LOG.atWarn()
                    .addKeyValue("why", failure.getMessage())
                    .log(
                            "failed to delete stale conntrack entries; traffic may go to terminated pods until they expire");
        }
    }
}
