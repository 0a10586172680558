package io.kvorum.kubelet;

import io.kvorum.cri.CriClient;
import io.kvorum.cri.CriException;
import io.kvorum.files.AtomicFile;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.containerd.ContainerdUnavailable;
import io.kvorum.model.OperatorError;
import io.kvorum.model.task.BoundedCall;
import io.kvorum.network.BridgeNetwork;
import io.kvorum.network.IpBatch;
import io.kvorum.network.kernel.NetworkDevice;
import io.kvorum.network.overlay.DrillRules;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the pods and the pod network of a cluster that the node leaves, because their addresses belong to other nodes in the next one.
 * The kubelet later unmounts their volumes, as it does for any orphaned pod. Stateless.
 */
public final class PreviousPods {
    private static final Logger LOG = LoggerFactory.getLogger(PreviousPods.class);
    private static final Duration GRACE = Duration.ofSeconds(30);

    private PreviousPods() {}

    /** Idempotent. Call it before the kubelet starts. */
    public static void remove(NodeRuntime runtime, NodePaths paths) throws InterruptedException {
        try {
            runtime.awaitUp();
            runtime.awaitImages(); // Also waits for the repairs after a power loss.
        } catch (ContainerdUnavailable e) {
            throw new OperatorError(String.valueOf(e.getMessage()), e);
        }
        CriClient cri = runtime.cri();
        attempt(() -> stopContainers(cri));
        attempt(() -> cri.listPodSandboxes(Map.of())
                .forEach(sandbox -> attempt(() -> {
                    cri.stopPodSandbox(sandbox.getId());
                    cri.removePodSandbox(sandbox.getId());
                })));
        // The file has the previous pod CIDR, which a start would use until the Node has one.
        AtomicFile.delete(paths.cniConfig().resolve(BridgeNetwork.CONFIGURATION_FILE));
        IpBatch.run(Stream.of("cni0", "flannel.1", "flannel-v6.1", "flannel-wg", "flannel-wg-v6")
                .filter(name -> NetworkDevice.find(name).isPresent())
                .map(name -> "link delete " + name)
                .toList());
    }

    /** Otherwise the pods of a drill would get access to the network, and those from before a drill would keep it. */
    static void removeIfDrillBeginsOrEnds(NodeRuntime runtime, KubeletConfig config) throws InterruptedException {
        if (BridgeNetwork.exists() && DrillRules.areLoaded(config.families().getFirst()) != config.isDrill()) {
            remove(runtime, config.paths());
        }
    }

    private static void stopContainers(CriClient cri) {
        Duration limit = GRACE.multipliedBy(2);
        List<BoundedCall<String>> stops = cri.listContainers(Map.of()).stream()
                .map(container -> BoundedCall.start(limit, () -> {
                    cri.stopContainer(container.getId(), GRACE);
                    return container.getId();
                }))
                .toList();
        stops.forEach(stop -> stop.within(limit));
    }

    /** A pod that cannot be removed now must not keep the node out of its cluster. The kubelet retries it as an orphan. */
    private static void attempt(Runnable removal) {
        try {
            removal.run();
        } catch (CriException failure) {
            LOG.atWarn()
                    .addKeyValue("reason", failure.getMessage())
                    .log("failed to remove a pod of the previous cluster");
        }
    }
}
