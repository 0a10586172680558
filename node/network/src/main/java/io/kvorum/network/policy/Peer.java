package io.kvorum.network.policy;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.kvorum.client.objects.LabelSelectors;
import io.kvorum.model.IpFamily;
import io.kvorum.network.policy.PolicyPod.PortName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The peers that a policy rule allows. */
sealed interface Peer {
    /** All addresses of both families. */
    Block EVERYONE = new Block("any", List.of());

    /** IP addresses, of pods or not. */
    record Block(String cidr, List<String> except) implements Peer {
        public Block {
            except = List.copyOf(except);
        }
    }

    /**
     * Pods that both selectors match.
     *
     * @param policyNamespace applies if there is no namespace selector
     * @param port a named port that they must have; empty if the port is numeric or belongs to the other side
     */
    record Pods(
            String policyNamespace,
            @Nullable LabelSelector namespaces,
            @Nullable LabelSelector pods,
            Optional<NumberedPort> port)
            implements Peer {
        /** @param labels the labels of each namespace, keyed by namespace name */
        boolean matches(PolicyPod pod, Map<String, Map<String, String>> labels) {
            boolean isThere = namespaces == null
                    ? pod.namespace().equals(policyNamespace)
                    : labels.containsKey(pod.namespace())
                            && LabelSelectors.matches(namespaces, labels.get(pod.namespace()));
            return isThere
                    && (pods == null || LabelSelectors.matches(pods, pod.labels()))
                    && port.stream()
                            .allMatch(each -> Integer.valueOf(each.number())
                                    .equals(pod.ports().get(each.name())));
        }
    }

    /** A named port with its number, which may differ between pods. */
    record NumberedPort(PortName name, int number) {}

    static Peer of(String policyNamespace, NetworkPolicyPeer peer) {
        return peer.getIpBlock() == null
                ? new Pods(policyNamespace, peer.getNamespaceSelector(), peer.getPodSelector(), Optional.empty())
                : new Block(peer.getIpBlock().getCidr(), peer.getIpBlock().getExcept());
    }

    /** The part of this peer that has the named port; empty for IP blocks, which have no named ports. */
    static Optional<Peer> having(Peer peer, NumberedPort port, IpFamily family) {
        return switch (peer) {
            case Pods some ->
                Optional.of(new Pods(some.policyNamespace, some.namespaces, some.pods, Optional.of(port)));
            case Block block
            when block.except().isEmpty()
                    && List.of(EVERYONE.cidr(), family.anyAddress() + "/0").contains(block.cidr()) ->
                Optional.of(new Pods("", new LabelSelector(), null, Optional.of(port)));
            case Block _ -> Optional.empty();
        };
    }
}
