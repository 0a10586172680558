package io.kvorum.network.probe;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.NodeSystemInfo;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import java.net.InetSocketAddress;
import java.util.Optional;

/** Another node whose probe responds at {@code echo}, as long as its process listens at {@code kubelet}. */
record ProbePeer(String name, InetSocketAddress echo, InetSocketAddress kubelet) {
    private static final int KUBELET_PORT = 10250;

    /** Returns empty for a node that is not Ready, or whose current release has announced no probe. */
    static Optional<ProbePeer> of(Node node, IpFamily family) {
        Optional<NodeStatus> status = Optional.ofNullable(node.getStatus());
        String version = status.map(NodeStatus::getNodeInfo)
                .map(NodeSystemInfo::getKubeletVersion)
                .orElse("");
        boolean isReady = status.stream()
                .flatMap(known -> known.getConditions().stream())
                .anyMatch(condition -> "Ready".equals(condition.getType()) && "True".equals(condition.getStatus()));
        Optional<String> host = NodeClaims.addresses(node, "InternalIP").stream()
                .filter(address -> IpNetwork.address(address).isPresent())
                .findFirst();
        return ProbeAddress.announced(node, family)
                .filter(_ -> isReady && ProbeAddress.annotationOf(node).endsWith(" " + version))
                .flatMap(address -> host.map(kubelet -> new ProbePeer(
                        node.getMetadata().getName(),
                        new InetSocketAddress(address, EchoServer.PORT),
                        new InetSocketAddress(kubelet, KUBELET_PORT))));
    }
}
