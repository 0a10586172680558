package io.kvorum.network.proxy;

import io.kvorum.model.UrlHost;
import io.kvorum.network.HostPort;
import io.kvorum.network.dns.DnsConfig;
import io.kvorum.network.kernel.HostNetwork;
import io.kvorum.network.kernel.KernelCallFailed;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Deletes stale conntrack entries, which would otherwise override the current rules: UDP flows that do not lead to a current endpoint,
 * and all flows to unreachable nodes. Not thread-safe.
 */
final class ConntrackCleanup {
    private static final Logger LOG = LoggerFactory.getLogger(ConntrackCleanup.class);
    private static final Duration DEADLINE = Duration.ofSeconds(10);

    private final ProxyConfig config;
    private final List<String> place;
    private final Supplier<Predicate<String>> localAddresses;

    /** The listeners as they were when their entries were last compared with them. */
    private Map<UdpListener, Set<UdpListener.Target>> compared = Map.of();

    private List<ServicePortRules> previousRules = List.of();
    private boolean isFailing;

    ConntrackCleanup(ProxyConfig config) {
        this(config, List.of(), () -> HostNetwork.read()::isLocal);
    }

    /** @param place a command prefix, for example to enter a network namespace */
    ConntrackCleanup(ProxyConfig config, List<String> place, Supplier<Predicate<String>> localAddresses) {
        this.config = config;
        this.place = List.copyOf(place);
        this.localAddresses = localAddresses;
    }

    /** Makes the next call compare all entries, because packets may have arrived without rules. */
    void rulesWereMissing() {
        compared = Map.of();
    }

    /**
     * Call only after the new rules are loaded, or conntrack would record the old backend again.
     *
     * @param silent the addresses of endpoints on unreachable nodes
     */
    void follow(List<ServicePortRules> rules, List<HostPort> hostPorts, Set<String> silent) {
        try {
            resetFlowsTo(rules, silent);
            compare(UdpListener.targets(rules, hostPorts, config));
            isFailing = false;
        } catch (CommandFailed | KernelCallFailed failure) {
            LOG.atLevel(isFailing ? Level.DEBUG : Level.WARN)
                    .addKeyValue("reason", failure.getMessage())
                    .log(
                            "failed to delete stale conntrack entries; traffic may go to terminated pods until they expire");
            isFailing = true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * The next packet of an open connection then reaches another pod, which resets it, so that the client can reconnect. A connection
     * that is being opened gets a reachable backend.
     */
    private void resetFlowsTo(List<ServicePortRules> rules, Set<String> silent) {
        SortedSet<String> replaced = usedAmong(silent, previousRules);
        replaced.removeAll(usedAmong(silent, rules));
        previousRules = rules;
        replaced.forEach(address ->
                conntrack(List.of("-D", "--dst-nat=" + UrlHost.of(address))).run());
    }

    private static SortedSet<String> usedAmong(Set<String> addresses, List<ServicePortRules> rules) {
        return addresses.isEmpty()
                ? new TreeSet<>()
                : rules.stream()
                        .flatMap(rule -> rule.backends().stream())
                        .map(Backend::address)
                        .filter(addresses::contains)
                        .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Lists the table only if a listener has changed. A removed listener has no valid target. */
    private void compare(Map<UdpListener, Set<UdpListener.Target>> wanted) throws InterruptedException {
        if (wanted.equals(compared)) {
            return;
        }
        Map<UdpListener, Set<UdpListener.Target>> all = new HashMap<>(wanted);
        compared.keySet().forEach(listener -> all.putIfAbsent(listener, Set.of()));
        Predicate<String> isLocal = localAddresses.get();
        Set<UdpFlow> stale = new LinkedHashSet<>();
        Command list = conntrack(List.of("-L", "-p", "udp"));
        var _ = list.outputOf(list.stream(line ->
                UdpFlow.parse(line).filter(flow -> isStale(flow, all, isLocal)).ifPresent(stale::add)));
        stale.forEach(flow -> conntrack(flow.deletion()).run());
        compared = wanted;
    }

    /** The listener of an address precedes that of the node. An address that has left the node can return before its flows expire. */
    private boolean isStale(UdpFlow flow, Map<UdpListener, Set<UdpListener.Target>> all, Predicate<String> isLocal) {
        var ofNode = new UdpListener("", flow.port());
        Set<UdpListener.Target> valid = all.get(new UdpListener(flow.address(), flow.port()));
        if ((valid == null || valid.isEmpty())
                && all.containsKey(ofNode)
                && (isLocal.test(flow.address()) || wasTranslated(flow, ofNode))) {
            valid = all.get(ofNode);
        }
        return valid != null
                && !valid.contains(flow.target())
                && !flow.target().address().equals(DnsConfig.localAddress(config.family()));
    }

    private boolean wasTranslated(UdpFlow flow, UdpListener listener) {
        return !flow.target().address().equals(flow.address())
                && compared.getOrDefault(listener, Set.of()).contains(flow.target());
    }

    private Command conntrack(List<String> arguments) {
        List<String> words = new ArrayList<>(place);
        words.addAll(List.of("conntrack", "-f", config.family().select("ipv4", "ipv6")));
        words.addAll(arguments);
        return new Command(words, "", DEADLINE);
    }
}
