package io.kvorum.network.policy;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPort;
import io.kvorum.model.IpFamily;
import io.kvorum.network.policy.Peer.NumberedPort;
import io.kvorum.network.policy.PolicyPod.PortName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The ports and peers that one policy rule allows. Traffic that no rule allows is rejected. Immutable.
 *
 * @param ports empty for all ports, including protocols without ports
 */
record AllowedTraffic(Optional<Ports> ports, List<Peer> peers) {

    /** An inclusive port range of one protocol. */
    record Ports(String protocol, int first, int last) {
        static final int MOST = 65_535;
    }

    AllowedTraffic {
        peers = List.copyOf(peers);
    }

    /**
     * The traffic that a policy allows for a pod that it selects.
     *
     * @param allPods resolve the named ports of egress rules
     */
    static List<AllowedTraffic> of(
            NetworkPolicy policy, Direction direction, PolicyPod pod, List<PolicyPod> allPods, RuleBudget budget) {
        String namespace = policy.getMetadata().getNamespace();
        List<AllowedTraffic> allowances = new ArrayList<>();
        switch (direction) {
            case INGRESS ->
                policy.getSpec().getIngress().forEach(rule -> {
                    List<Peer> peers = peers(namespace, rule.getFrom());
                    budget.charge(RuleBudget.entries(peers)
                            * Math.max(1, rule.getPorts().size()));
                    if (rule.getPorts().isEmpty()) {
                        allowances.add(new AllowedTraffic(Optional.empty(), peers));
                    }
                    rule.getPorts()
                            .forEach(port -> number(port, pod)
                                    .ifPresent(ports -> allowances.add(new AllowedTraffic(Optional.of(ports), peers))));
                });
            case EGRESS ->
                policy.getSpec().getEgress().forEach(rule -> {
                    List<Peer> peers = peers(namespace, rule.getTo());
                    budget.charge(RuleBudget.entries(peers)
                            * Math.max(1, rule.getPorts().size()));
                    if (rule.getPorts().isEmpty()) {
                        allowances.add(new AllowedTraffic(Optional.empty(), peers));
                    }
                    rule.getPorts()
                            .forEach(port -> allowances.addAll(
                                    outwards(port, peers, allPods, budget, IpFamily.of(pod.address()))));
                });
        }
        allowances.removeIf(each -> each.ports()
                .filter(ports -> ports.first() < 0 || ports.last() > Ports.MOST)
                .isPresent());
        return allowances;
    }

    private static List<Peer> peers(String namespace, List<NetworkPolicyPeer> peers) {
        return peers.isEmpty()
                ? List.of(Peer.EVERYONE)
                : peers.stream().map(peer -> Peer.of(namespace, peer)).toList();
    }

    /** Returns empty if the pod has no port with that name. */
    private static Optional<Ports> number(NetworkPolicyPort port, PolicyPod pod) {
        Optional<PortName> name = name(port);
        return name.isEmpty()
                ? Optional.of(numbered(port))
                : Optional.ofNullable(pod.ports().get(name.get()))
                        .map(number -> new Ports(name.get().protocol(), number, number));
    }

    private static List<AllowedTraffic> outwards(
            NetworkPolicyPort port, List<Peer> peers, List<PolicyPod> allPods, RuleBudget budget, IpFamily family) {
        Optional<PortName> name = name(port);
        if (name.isEmpty()) {
            return List.of(new AllowedTraffic(Optional.of(numbered(port)), peers));
        }
        List<Integer> numbers = allPods.stream()
                .flatMap(pod -> Stream.ofNullable(pod.ports().get(name.get())))
                .distinct()
                .sorted()
                .toList();
        budget.charge(RuleBudget.entries(peers) * numbers.size());
        return numbers.stream()
                .map(number -> new AllowedTraffic(
                        Optional.of(new Ports(name.get().protocol(), number, number)),
                        peers.stream()
                                .flatMap(peer ->
                                        Peer.having(peer, new NumberedPort(name.get(), number), family).stream())
                                .toList()))
                .toList();
    }

    private static Optional<PortName> name(NetworkPolicyPort port) {
        return Optional.ofNullable(port.getPort())
                .map(IntOrString::getStrVal)
                .map(name -> new PortName(PolicyPod.protocol(port.getProtocol()), name));
    }

    private static Ports numbered(NetworkPolicyPort port) {
        String protocol = PolicyPod.protocol(port.getProtocol());
        if (port.getPort() == null) {
            return new Ports(protocol, 0, Ports.MOST);
        }
        int first = port.getPort().getIntVal();
        return new Ports(protocol, first, port.getEndPort() == null ? first : Math.max(first, port.getEndPort()));
    }
}
