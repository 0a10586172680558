package io.kvorum.kubelet;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.devices.DeviceManager;
import io.kvorum.kubelet.eviction.PressureGauge;
import io.kvorum.nodestate.replaced.ReplacedDataUpkeep;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The dependencies that the kubelet's components share.
 *
 * @param api authenticates as the node
 * @param proxyInformers authenticate as the service proxy, which may read more than a node; {@link PodNetworking} starts them
 */
record KubeletContext(
        KubeletConfig config,
        NodeRuntime runtime,
        ObjectApi api,
        Informers proxyInformers,
        EventRecorder events,
        ReplacedDataUpkeep keptData,
        PressureGauge pressure,
        DeviceManager devices,
        String hostName,
        InstantSource clock) {

    String nodeName() {
        return config.identity().name();
    }

    /** Returns a reader of this node's Node from the cache, which is empty until the first list. */
    Supplier<Optional<Node>> cachedNode() {
        Informer<Node> nodes = proxyInformers.of(Node.class);
        ObjectKey key = ObjectKey.ofCluster(nodeName());
        return () -> nodes.find(key);
    }

    /** Passes this node's Node to the listener after each change. The listener must not block. */
    void onNodeChange(Consumer<Node> listener) {
        proxyInformers.of(Node.class).onChange((_, node) -> {
            if (node != null && node.getMetadata().getName().equals(nodeName())) {
                listener.accept(node);
            }
        });
    }
}
