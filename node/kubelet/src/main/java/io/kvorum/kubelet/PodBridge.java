package io.kvorum.kubelet;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.network.AddressRequests;
import io.kvorum.network.BridgeNetwork;
import io.kvorum.network.BridgeRepair;
import io.kvorum.network.overlay.OverlayConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the CNI configuration in step with the Node's pod CIDRs and the uplink's MTU, and restores the bridge. Thread-safe. */
final class PodBridge implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PodBridge.class);
    private static final Pattern SUBNET = Pattern.compile("\"subnet\": *\"([^\"]+)\"");

    /** Allows for any backend's header on links with an MTU of 1500. */
    private static final int DEFAULT_MTU_BYTES = 1420;

    private final KubeletConfig config;
    private final List<OverlayConfig> overlays;
    private final AddressRequests requests;
    private final BridgeRepair repair = new BridgeRepair();
    private final BackgroundTask task;
    private volatile List<IpNetwork> podCidrs = List.of();
    private volatile int configuredMtuBytes = DEFAULT_MTU_BYTES;

    PodBridge(KubeletContext context, List<OverlayConfig> overlays, AddressRequests requests) {
        this.config = context.config();
        this.overlays = List.copyOf(overlays);
        this.requests = requests;
        Supplier<Optional<Node>> node = context.cachedNode();
        this.task = BackgroundTask.named("pod-bridge")
                .expecting(EnvironmentFailed.class, IOException.class, UncheckedIOException.class)
                .build(() -> {
                    repair.check(podCidrs);
                    node.get()
                            .map(this::podCidrsOf)
                            .filter(cidrs -> !cidrs.equals(podCidrs) || hasOtherMtu())
                            .ifPresent(this::write);
                });
        context.onNodeChange(_ -> verify());
    }

    /** Restores the bridge if a part of it was removed, in the background. */
    void verify() {
        task.wake();
    }

    /** After a reboot without a reachable server, static pods use the previous pod CIDRs. Returns false if there are none. */
    boolean restore() {
        try {
            String previous = Files.readString(config.paths().cniConfig().resolve(BridgeNetwork.CONFIGURATION_FILE));
            return write(
                    inOwnFamilies(SUBNET.matcher(previous).results().map(range -> IpNetwork.parse(range.group(1)))));
        } catch (NoSuchFileException first) {
            LOG.atDebug().log("the node has no pod CIDR yet");
        } catch (IOException | RuntimeException failure) {
            LOG.atWarn().addKeyValue("reason", failure.getMessage()).log("failed to restore the previous pod network");
        }
        return false;
    }

    /** Returns false while the Node has no pod CIDR. */
    boolean configure(Node node) {
        return write(podCidrsOf(node));
    }

    /** Call it after {@link #configure} has succeeded. */
    void start() {
        task.start();
    }

    /** Returns the MTU that new pods get. */
    int configuredMtuBytes() {
        return configuredMtuBytes;
    }

    private List<IpNetwork> podCidrsOf(Node node) {
        return inOwnFamilies(NodeClaims.podCidrs(node).stream());
    }

    private List<IpNetwork> inOwnFamilies(Stream<IpNetwork> cidrs) {
        return cidrs.filter(cidr -> config.families().contains(cidr.family())).toList();
    }

    private boolean write(List<IpNetwork> cidrs) {
        if (cidrs.isEmpty()) {
            return false;
        }
        configuredMtuBytes = mtuBytes();
        new BridgeNetwork(config.paths().cniConfig(), config.paths().cniPlugins(), configuredMtuBytes, requests)
                .setUp(cidrs.stream().map(IpNetwork::toString).toList());
        podCidrs = cidrs;
        return true;
    }

    private boolean hasOtherMtu() {
        return mtuBytes() != configuredMtuBytes;
    }

    private int mtuBytes() {
        try {
            return overlays.stream().mapToInt(OverlayConfig::podMtuBytes).min().orElse(DEFAULT_MTU_BYTES);
        } catch (EnvironmentFailed _) {
            return configuredMtuBytes; // The node's address is missing for now.
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
