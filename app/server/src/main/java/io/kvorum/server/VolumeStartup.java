package io.kvorum.server;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ObjectApi;
import io.kvorum.drbd.DrbdHost;
import io.kvorum.drbd.IrreplaceableCopies;
import io.kvorum.drbd.NodeVolumes;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.kubelet.Kubelet;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.network.overlay.OverlayConfig;
import io.kvorum.nodestate.replaced.ReplacedData;
import io.kvorum.replication.Arbiter;
import io.kvorum.server.node.KubeletStartup;
import io.kvorum.server.store.ServerFiles;
import io.kvorum.store.Store;
import io.kvorum.volumes.History;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;

/** Starts a node's replicated volumes. */
public final class VolumeStartup {
    private VolumeStartup() {}

    /** @param client authenticates as the node */
    static NodeVolumes onNode(Kubelet kubelet, KubernetesClient client, Arbiter arbiter) {
        KubeletConfig config = kubelet.config();
        var host = new DrbdHost(
                config.identity().name(),
                config.paths().replicatedVolumes(),
                KubeletStartup.bundledPrograms(),
                arbiter,
                kubelet::findNode,
                kubelet.volumeHost().roots(),
                new ReplacedData(
                        config.paths().replicatedVolumes().resolve("..").normalize(), InstantSource.system()),
                config.network()
                        .overlay()
                        .filter(flannel -> flannel.backend() == OverlayConfig.Backend.WIREGUARD)
                        .isPresent());
        var volumes = new NodeVolumes(host, new ObjectApi(client));
        kubelet.onOwnNode(volumes::nodeChanged);
        volumes.startIfUsed();
        return volumes;
    }

    static Supplier<History> history(Store store, ServerFiles files) {
        long clusterId = store instanceof EmbeddedStore ? files.member().clusterId() : 0;
        return () -> new History(clusterId, store.status().revision().value());
    }

    /** See {@link IrreplaceableCopies#in}. */
    public static List<String> irreplaceableCopies(Path dataDirectory) throws IOException {
        return IrreplaceableCopies.in(NodePaths.under(dataDirectory).replicatedVolumes());
    }
}
