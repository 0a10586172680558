package io.kvorum.server.config;

import io.kvorum.model.IpFamily;
import io.kvorum.model.OperatorError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Selects a node's addresses for the cluster's IP families, which an agent learns only when it joins. Immutable.
 *
 * @param configured the values of {@code --node-ip}
 * @param interfaceName the value of {@code --flannel-iface}
 */
public record NodeAddressSelector(List<String> configured, Optional<String> interfaceName, HostInfo host) {
    /** Returns the addresses of {@code --node-ip}, one per IP family. */
    public static List<String> configuredIn(Settings settings) {
        return NetworkReader.lastOfEachFamily(settings.list(NodeOptions.NODE_IP));
    }

    static NodeAddressSelector read(Settings settings, HostInfo host) {
        var selector = new NodeAddressSelector(configuredIn(settings), settings.find(NodeOptions.FLANNEL_IFACE), host);
        selector.interfaceName.ifPresent(name -> selector.configured.stream()
                .filter(address -> !selector.detect(IpFamily.of(address)).equals(Optional.of(address)))
                .forEach(address -> settings.warning(
                        "--flannel-iface %s does nothing with --node-ip %s: the pod network uses the interface that has that address"
                                .formatted(name, address))));
        return selector;
    }

    /**
     * Returns the configured addresses and those detected for the other families, with the primary family first.
     *
     * @throws OperatorError if none is configured, and the host has none of the primary family
     */
    public List<String> select(List<IpFamily> families) {
        IpFamily primary = families.getFirst();
        List<String> addresses = new ArrayList<>(
                configured.isEmpty() ? List.of(detect(primary).orElseThrow(() -> missing(primary))) : configured);
        IpFamily last = families.getLast();
        if (last != primary && last.first(addresses).isEmpty()) {
            detect(last).ifPresent(addresses::add);
        }
        return primary.sortFirst(addresses);
    }

    /** Like {@link #select}, but reports the failure with the other problems of the configuration. */
    List<String> select(List<IpFamily> families, Settings settings) {
        try {
            return select(families);
        } catch (OperatorError e) {
            settings.problem(String.valueOf(e.getMessage()));
            return List.of(families.getFirst().anyAddress());
        }
    }

    /** Returns the family to use while those of the cluster are unknown. */
    IpFamily likelyFamily() {
        if (!configured.isEmpty()) {
            return IpFamily.of(configured.getFirst());
        }
        return Stream.of(IpFamily.values())
                .filter(family -> detect(family).isPresent())
                .findFirst()
                .orElse(IpFamily.IPV4);
    }

    private Optional<String> detect(IpFamily family) {
        return host.address().apply(family);
    }

    private OperatorError missing(IpFamily family) {
        return new OperatorError(interfaceName
                .map(name ->
                        "--flannel-iface %s: this host has no such network interface with an %s address; see `ip address`"
                                .formatted(name, family))
                .orElse(
                        "this host has no %s address other than loopback, bridges and VPNs; set --node-ip, or --cluster-cidr and --service-cidr of its family"
                                .formatted(family)));
    }
}
