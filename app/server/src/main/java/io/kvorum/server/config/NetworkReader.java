package io.kvorum.server.config;

import io.kvorum.controlplane.ClusterNetwork;
import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import io.kvorum.nodestate.history.NodeHistory;
import io.kvorum.server.config.OptionType.PortRange;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads and validates the cluster's IP ranges, DNS addresses and node ports. Not thread-safe. */
record NetworkReader(Settings settings, NodeHistory history) {
    private static final int POD_CIDR_PREFIX = 24;

    /** A flag that is repeated for one family has its last value, like other flags. */
    static List<String> lastOfEachFamily(List<String> values) {
        return IpFamily.allOf(values).stream()
                .map(family -> family.filter(values).getLast())
                .toList();
    }

    ClusterNetwork read() {
        List<String> pods = ranges(ServerOptions.CLUSTER_CIDR);
        List<String> services = ranges(ServerOptions.SERVICE_CIDR);
        if (IpFamily.of(pods.getFirst()) != IpFamily.of(services.getFirst()) || services.size() > pods.size()) {
            settings.problem("--service-cidr %s must have the IP families of --cluster-cidr %s, in the same order"
                    .formatted(String.join(",", services), String.join(",", pods)));
        }
        IpFamily.IPV6
                .first(pods)
                .filter(range -> covers(services, IpNetwork.parse(range)))
                .ifPresent(range ->
                        settings.problem("--cluster-cidr %s must not be inside --service-cidr".formatted(range)));
        PortRange ports = nodePorts(settings.arguments(ServerOptions.KUBE_APISERVER_ARG));
        return new ClusterNetwork(
                pods, services, ports.first(), ports.last(), dns(services), settings.get(ServerOptions.CLUSTER_DOMAIN));
    }

    /** A node that has data starts without an address of a family, and its kubelet reports that. */
    void checkNode(ClusterNetwork network, List<String> addresses) {
        String backend = settings.get(ServerOptions.FLANNEL_BACKEND);
        for (String range : network.clusterCidrs()) {
            IpFamily family = IpFamily.of(range);
            Optional<IpNetwork> address = family.first(addresses).flatMap(IpNetwork::address);
            if (address.isEmpty() && !backend.equals("none") && history.isNewServer()) {
                settings.problem(
                        "--cluster-cidr has the %1$s range %2$s, but this node has no %1$s address; add one to --node-ip, or change the ranges"
                                .formatted(family, range));
            }
            if (!backend.equals("none")
                    && address.filter(own -> breaksPods(IpNetwork.parse(range), own, backend))
                            .isPresent()) {
                settings.problem(
                        "--cluster-cidr %s must not contain the node IP %s; choose a range that the site does not use"
                                .formatted(range, address.get().addressText()));
            }
        }
    }

    /** An IPv4 overlay tolerates a host outside the nodes' pod CIDRs, but the server that creates a cluster gets the first of them. */
    private boolean breaksPods(IpNetwork range, IpNetwork address, String backend) {
        if (!range.isIpv4() || backend.equals("wireguard-native")) {
            return range.contains(address);
        }
        return range.subnet(0, Math.max(range.prefix(), POD_CIDR_PREFIX)).contains(address)
                && !settings.isSet(ServerOptions.SERVER)
                && history.isNewServer();
    }

    private List<String> ranges(Option<String> option) {
        List<String> all = settings.list(option).stream().distinct().toList();
        List<String> ranges = lastOfEachFamily(all);
        if (ranges.size() < all.size() && history.isNewServer()) {
            settings.problem("--%s must have at most one range of each IP family".formatted(option.name()));
        }
        return ranges.isEmpty() ? List.of(option.defaultValue()) : ranges;
    }

    private List<String> dns(List<String> services) {
        List<String> configured = lastOfEachFamily(settings.list(ServerOptions.CLUSTER_DNS));
        List<String> addresses = configured.isEmpty()
                ? services.stream()
                        .map(range -> IpNetwork.parse(range).addressAt(10))
                        .toList()
                : configured;
        for (String address : addresses) {
            if (!settings.list(ServerOptions.DISABLE).contains(ServerConfig.CLUSTER_DNS)
                    && IpNetwork.address(address)
                            .filter(parsed -> covers(services, parsed))
                            .isEmpty()) {
                settings.problem("--cluster-dns %s must be inside --service-cidr %s, unless --disable=coredns is set"
                        .formatted(address, String.join(",", services)));
            }
        }
        return addresses;
    }

    private static boolean covers(List<String> ranges, IpNetwork network) {
        return ranges.stream().anyMatch(range -> IpNetwork.parse(range).contains(network));
    }

    /** Returns the node port range. The API server argument overrides the flag, as in K3s. */
    private PortRange nodePorts(Map<String, String> apiServerArguments) {
        Option<PortRange> option = ServerOptions.SERVICE_NODE_PORT_RANGE;
        PortRange ofFlag = settings.get(option);
        String argument = apiServerArguments.get(option.name());
        try {
            return argument == null ? ofFlag : option.type().parser().apply(argument);
        } catch (IllegalArgumentException e) {
            settings.problem("--kube-apiserver-arg %s must be %s, not \"%s\""
                    .formatted(option.name(), option.expected(), argument));
            return ofFlag;
        }
    }
}
