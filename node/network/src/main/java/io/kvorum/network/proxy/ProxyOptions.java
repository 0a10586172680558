package io.kvorum.network.proxy;

import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * The settings of the service proxy that {@link ProxyArguments} change. Immutable.
 *
 * @param nodePortNetworks the networks in which the node's addresses serve node ports; empty for all addresses
 * @param healthAddress empty for no health endpoint
 */
public record ProxyOptions(
        List<IpNetwork> nodePortNetworks,
        boolean masqueradesAll,
        Scheduler scheduler,
        Optional<InetSocketAddress> healthAddress) {
    public static final ProxyOptions NONE = new ProxyOptions(List.of(), false, Scheduler.RANDOM, Optional.empty());

    /** The method that selects a backend for a new connection. */
    public enum Scheduler {
        RANDOM,
        ROUND_ROBIN,
        SOURCE_HASH;

        /** Returns an nft expression for the index of a backend. */
        String expression(int backends) {
            return switch (this) {
                case RANDOM -> "numgen random mod " + backends;
                case ROUND_ROBIN -> "numgen inc mod " + backends;
                // With a fixed seed, all nodes select the same backend, also after a restart.
                case SOURCE_HASH -> "jhash ip saddr mod " + backends + " seed 0x1";
            };
        }

        /** Returns an nft match for a backend, for packets that the matches of the earlier backends did not select. */
        String selects(int index, int backends) {
            return this == SOURCE_HASH ? expression(backends) + " == " + index : expression(backends - index) + " == 0";
        }
    }

    public ProxyOptions {
        nodePortNetworks = List.copyOf(nodePortNetworks);
    }

    /** As in kube-proxy, the ranges of one family do not restrict the addresses of the other. */
    ProxyOptions in(IpFamily family) {
        return new ProxyOptions(
                nodePortNetworks.stream()
                        .filter(network -> network.family() == family)
                        .toList(),
                masqueradesAll,
                scheduler,
                healthAddress);
    }

    boolean servesNodePortsOn(String address) {
        return nodePortNetworks.isEmpty()
                || IpNetwork.address(address)
                        .filter(parsed -> nodePortNetworks.stream().anyMatch(network -> network.contains(parsed)))
                        .isPresent();
    }

    /** Returns the chain that sends packets for the permitted addresses to a verdict map of protocols and ports. */
    List<String> nodePortChain(String map) {
        String lookup = "meta l4proto . th dport vmap @" + map;
        return nodePortNetworks.isEmpty()
                ? List.of(lookup)
                : nodePortNetworks.stream()
                        .map(network -> "ip daddr " + network + " " + lookup)
                        .toList();
    }
}
