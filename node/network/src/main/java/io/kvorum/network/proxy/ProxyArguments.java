package io.kvorum.network.proxy;

import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.argument.ArgumentValues;
import io.kvorum.model.argument.ComponentArgument;
import io.kvorum.model.argument.UnsupportedValue;
import io.kvorum.model.argument.ValueCheck;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Declares and parses the keys of {@code --kube-proxy-arg} for {@link ProxyOptions}. Stateless. */
public final class ProxyArguments {
    private static final int HEALTH_PORT = 10256;
    private static final String PRIMARY = "primary";
    private static final String IPVS = "ipvs";
    private static final Pattern WITH_PORT = Pattern.compile("([^:]+|\\[.+]):([1-9]\\d{0,4})");

    private static final ComponentArgument NODE_PORT_ADDRESSES = ComponentArgument.of(
                    "nodeport-addresses",
                    "list",
                    "CIDRs of the addresses that serve node ports, or primary for the node IP")
            .withComputedDefault("all addresses")
            .withCheck(ValueCheck.of(text -> networks(text, List.of())));
    private static final ComponentArgument MASQUERADE_ALL = ComponentArgument.of(
                    "masquerade-all", "boolean", "Masquerade connections from pods to cluster IPs too")
            .withDefault(false)
            .checkedBy(ProxyArguments::masqueradesAll);
    private static final ComponentArgument HEALTH_ADDRESS = ComponentArgument.of(
                    "healthz-bind-address",
                    "address",
                    "IP address and optional port of the service proxy's health endpoint; empty disables it")
            .withDefault("0.0.0.0:" + HEALTH_PORT)
            .checkedBy(ProxyArguments::healthAddress);
    private static final ComponentArgument MODE = ComponentArgument.of(
                    "proxy-mode", "string", "All modes use nftables; ipvs enables ipvs-scheduler")
            .oneOf("nftables", "iptables", IPVS)
            .checkedBy(ProxyArguments::isIpvs);
    private static final ComponentArgument SCHEDULER = ComponentArgument.of(
                    "ipvs-scheduler",
                    "string",
                    "Backend selection with proxy-mode=ipvs: rr (round robin) or sh (source hashing)")
            .withDefault("rr")
            .checkedBy(ProxyArguments::scheduler);

    public static final List<ComponentArgument> ALL =
            List.of(NODE_PORT_ADDRESSES, MASQUERADE_ALL, HEALTH_ADDRESS, MODE, SCHEDULER);

    private ProxyArguments() {}

    /** @param arguments without the values that their checks reject */
    public static ProxyOptions read(Map<String, String> arguments, List<String> nodeAddresses) {
        var values = new ArgumentValues("--kube-proxy-arg", arguments);
        return new ProxyOptions(
                networks(values.text(NODE_PORT_ADDRESSES), nodeAddresses),
                masqueradesAll(values),
                scheduler(values),
                healthAddress(values));
    }

    private static List<IpNetwork> networks(String list, List<String> nodeAddresses) {
        return ArgumentValues.items(list).stream()
                .flatMap(item -> item.equals(PRIMARY)
                        ? nodeAddresses.stream()
                                .map(address ->
                                        address + "/" + IpFamily.of(address).bits())
                        : Stream.of(item))
                .map(item -> IpNetwork.cidr(item)
                        .orElseThrow(() ->
                                new IllegalArgumentException("\"%s\" is neither a CIDR nor primary".formatted(item))))
                .map(network -> network.subnet(0, network.prefix()))
                .toList();
    }

    private static boolean masqueradesAll(ArgumentValues values) {
        return values.isOn(MASQUERADE_ALL);
    }

    private static boolean isIpvs(ArgumentValues values) {
        return values.text(MODE).equals(IPVS);
    }

    private static ProxyOptions.Scheduler scheduler(ArgumentValues values) {
        if (!values.exactText(MODE).equals(IPVS)) {
            return ProxyOptions.Scheduler.RANDOM;
        }
        return switch (values.text(SCHEDULER)) {
            case "rr" -> ProxyOptions.Scheduler.ROUND_ROBIN;
            case "sh" -> ProxyOptions.Scheduler.SOURCE_HASH;
            default -> throw new UnsupportedValue("only rr and sh are supported, so the service proxy uses rr");
        };
    }

    private static Optional<InetSocketAddress> healthAddress(ArgumentValues values) {
        return values.parse(HEALTH_ADDRESS, "IP or IP:PORT", text -> bindAddress(text, HEALTH_PORT));
    }

    /**
     * Parses an IP address with an optional port. Returns empty for an empty string.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    public static Optional<InetSocketAddress> bindAddress(String text, int defaultPort) {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        Matcher parts = WITH_PORT.matcher(text);
        return Optional.of(
                parts.matches()
                        ? new InetSocketAddress(InetAddress.ofLiteral(parts.group(1)), Integer.parseInt(parts.group(2)))
                        : new InetSocketAddress(InetAddress.ofLiteral(text), defaultPort));
    }
}
