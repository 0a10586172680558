package io.kvorum.server.host;

import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import io.kvorum.network.kernel.HostNetwork;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.server.config.NodeAddressSelector;
import io.kvorum.server.config.NodeOptions;
import io.kvorum.server.config.Settings;
import io.kvorum.server.host.AddressDetection.Choice;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The addresses of this process's node: whether it can start, those that it has started with, and whether it needs others. Thread-safe.
 */
final class NodeAddresses {
    /** The wait for the previous interface, after which the node starts on that of the default route. */
    static final Duration PATIENCE = Duration.ofMinutes(2);

    private final List<String> configured;
    private final Optional<String> configuredInterface;
    private final InterfaceRecord record;
    private final Supplier<HostNetwork> network;

    /** Guarded by this, like the next fields. */
    private final Map<IpFamily, NodeInterface> previous;

    /** The results that the running node's configuration is based on. */
    private final Map<IpFamily, Optional<Choice>> inUse = new EnumMap<>(IpFamily.class);

    private boolean isOverdue;

    NodeAddresses(
            List<String> configured,
            Optional<String> configuredInterface,
            InterfaceRecord record,
            Supplier<HostNetwork> network) {
        this.configured = List.copyOf(configured);
        this.configuredInterface = configuredInterface;
        this.record = record;
        this.network = network;
        this.previous = record.read();
    }

    static NodeAddresses of(Settings settings) {
        return new NodeAddresses(
                NodeAddressSelector.configuredIn(settings),
                settings.find(NodeOptions.FLANNEL_IFACE),
                new InterfaceRecord(NodeFile.AGENT.in(settings.get(NodeOptions.DATA_DIR))),
                HostNetwork::read);
    }

    /**
     * Describes the address that the node must wait for. A new node waits only on a host without any address, so that a wrong flag
     * remains an error.
     */
    synchronized Optional<String> awaited(Duration waited) {
        HostNetwork host = network.get();
        isOverdue = waited.compareTo(PATIENCE) >= 0;
        List<NodeInterface> missing =
                previous.values().stream().filter(each -> isMissing(host, each)).toList();
        if (!missing.isEmpty()) {
            return isOverdue && missing.size() < previous.size()
                    ? Optional.empty()
                    : Optional.of(describe(missing.getFirst()));
        }
        boolean isConfigured = !configured.isEmpty() || configuredInterface.isPresent();
        return isConfigured
                        || Stream.of(IpFamily.values())
                                .anyMatch(family -> detect(host, family).isPresent())
                ? Optional.empty()
                : Optional.of("a default route, or an address on an Ethernet or Wi-Fi interface");
    }

    private boolean isMissing(HostNetwork host, NodeInterface known) {
        IpFamily family = known.cidr().family();
        Optional<String> wanted = family.first(configured).map(IpNetwork::canonical);
        if (wanted.isPresent()) {
            return wanted.get().equals(known.address())
                    && host.find(wanted.get()).isEmpty();
        }
        return configuredInterface.map(known.name()::equals).orElse(true)
                && detect(host, family).isEmpty();
    }

    private String describe(NodeInterface known) {
        IpFamily family = known.cidr().family();
        return family.first(configured).isPresent()
                ? "the address %s, which --node-ip names".formatted(known.address())
                : "an %s address on %s, which had %s".formatted(family, known.name(), known.address());
    }

    private Optional<Choice> detect(HostNetwork host, IpFamily family) {
        var detection = new AddressDetection(host, family);
        Optional<NodeInterface> known = Optional.ofNullable(previous.get(family));
        if (configuredInterface.isPresent()) {
            return detection.on(configuredInterface.get(), known).map(found -> new Choice(found, false));
        }

        return detection.select(new AddressDetection.History(known, record::certifiedAddresses, isOverdue));
    }

    /** Lets the node start with its previous addresses, if any of them is missing. Returns true if so. */
    synchronized boolean assumePrevious() {
        HostNetwork host = network.get();
        previous.forEach((family, known) -> {
            if (isMissing(host, known)) {
                inUse.put(family, Optional.of(new Choice(known, false)));
            }
        });
        return !inUse.isEmpty();
    }

    /** Returns true if a new start would select the addresses that are in use. Call it when none is awaited any more. */
    synchronized boolean isAsAssumed() {
        HostNetwork host = network.get();
        inUse.keySet().removeIf(family -> family.first(configured).isPresent());
        for (Map.Entry<IpFamily, Optional<Choice>> used : inUse.entrySet()) {
            Optional<Choice> present = detect(host, used.getKey());
            if (!addressOf(present).equals(addressOf(used.getValue()))) {
                return false;
            }
            used.setValue(present);
        }
        return true;
    }

    private static Optional<String> addressOf(Optional<Choice> choice) {
        return choice.map(chosen -> chosen.selected().address());
    }

    /** Detects the address for a starting node, and returns the same one until {@link #change} has found another. */
    synchronized Optional<String> take(IpFamily family) {
        return addressOf(inUse.computeIfAbsent(family, _ -> detect(network.get(), family)));
    }

    /** Returns the address for a command that does not wait, such as a restore, or else the one that the node waits for. */
    synchronized Optional<String> expected(IpFamily family) {
        isOverdue = true;
        return take(family)
                .or(() -> Optional.ofNullable(previous.get(family))
                        .filter(known ->
                                configuredInterface.map(known.name()::equals).orElse(true))
                        .map(NodeInterface::address));
    }

    /**
     * Records the interfaces of a node that has started.
     *
     * @param includesGuesses true once no default route is expected any more
     */
    synchronized void save(boolean includesGuesses) {
        HostNetwork host = network.get();
        inUse.forEach((family, choice) -> {
            if (choice.isEmpty()) {
                previous.remove(family);
            } else if (!choice.get().isProvisional() || (includesGuesses && !previous.containsKey(family))) {
                previous.put(family, choice.get().selected());
            }
        });
        configured.forEach(address ->
                host.find(address).ifPresent(found -> previous.put(found.cidr().family(), NodeInterface.of(found))));
        record.write(previous);
    }

    /**
     * Describes the address that the node must restart with. A node whose address is gone keeps running until there is another.
     */
    synchronized Optional<String> change() {
        HostNetwork host = network.get();
        Optional<String> change = inUse.entrySet().stream()
                .filter(used -> used.getKey().first(configured).isEmpty())
                .flatMap(used -> successor(host, used.getKey(), used.getValue()).stream())
                .map(next -> "the node's address is now %s on %s".formatted(next.address(), next.name()))
                .findFirst();
        change.ifPresent(_ -> forget());
        return change;
    }

    private Optional<NodeInterface> successor(HostNetwork host, IpFamily family, Optional<Choice> used) {
        Optional<String> address = addressOf(used);
        return detect(host, family).map(Choice::selected).filter(next -> !address.equals(Optional.of(next.address())));
    }

    /** Lets the next start detect the addresses again. */
    synchronized void forget() {
        inUse.clear();
    }
}
