package io.kvorum.kubelet.mirror;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.kvorum.client.objects.NodeState;
import io.kvorum.cri.ImageRecords;
import io.kvorum.files.AtomicFile;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.HttpsServer;
import io.kvorum.http.Tls;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.registry.RegistryHosts;
import io.kvorum.nodestate.NodeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The embedded registry mirror: serves this node's images on port 5001 and configures containerd to use it. One owner starts and closes
 * it.
 */
public final class ImageMirror implements AutoCloseable {
    /** The port of K3s's embedded registry. */
    public static final int PORT = 5001;

    private static final Logger LOG = LoggerFactory.getLogger(ImageMirror.class);
    private static final long NO_BODY_BYTES = 0;
    private static final int HEADER_BYTES = 64 << 10;
    private static final Duration IDLE = Duration.ofSeconds(90);
    private static final int MAX_CONNECTIONS = 200;
    /** Layers are compressed already. */
    private static final int NEVER = Integer.MAX_VALUE;

    private final PeerMirrors others;
    private final HttpsServer listener;

    /**
     * This node's identity towards other nodes.
     *
     * @param address the address at which they reach it
     * @param listener the server certificate and the trusted client CAs
     * @param identity the client certificate
     * @param serverAuthorities the server CAs in PEM, for containerd
     */
    public record NodeIdentity(String address, Tls listener, SSLContext identity, String serverAuthorities) {}

    private ImageMirror(PeerMirrors others, HttpsServer listener) {
        this.others = others;
        this.listener = listener;
    }

    /**
     * Starts sharing images, if {@code registries.yaml} lists any mirrors.
     *
     * @param records looks up an image in containerd by its full name
     * @param nodes the cluster's nodes, from the cache
     * @throws io.kvorum.http.BindFailed if the port is in use
     */
    public static Optional<ImageMirror> start(
            NodeIdentity self,
            NodePaths paths,
            RegistryHosts registries,
            Function<String, Optional<ImageRecords.Target>> records,
            Supplier<List<Node>> nodes) {
        if (!registries.sharesAny()) {
            LOG.atInfo().log("the embedded registry shares no images: registries.yaml lists no mirrors");
            return Optional.empty();
        }
        var peers = new PeerMirrors(() -> others(nodes.get(), self.address()), PORT, self.identity());
        var config = new HttpConfig(
                List.of(new InetSocketAddress(self.address(), PORT), new InetSocketAddress("127.0.0.1", PORT)),
                NO_BODY_BYTES,
                HEADER_BYTES,
                IDLE,
                MAX_CONNECTIONS,
                NEVER);
        var endpoint =
                new MirrorEndpoint(registries::isShared, new ImageContent(paths.containerdRoot(), records), peers);
        var mirror = new ImageMirror(peers, new HttpsServer(config, self.listener(), endpoint));
        try {
            mirror.listener.start();
            tellContainerd(self, paths, registries);
            LOG.atInfo().addKeyValue("port", PORT).log("the embedded registry is sharing images with other nodes");
            return Optional.of(mirror);
        } catch (RuntimeException failure) {
            mirror.close();
            throw failure;
        }
    }

    /** Returns the other nodes that can serve images. Excludes nodes that are down, because the pull of each layer would wait for them. */
    static List<String> others(List<Node> nodes, String own) {
        return nodes.stream()
                .filter(node -> NodeState.isReady(node) && node.getStatus().getAddresses() != null)
                .flatMap(node -> node.getStatus().getAddresses().stream()
                        .filter(address -> "InternalIP".equals(address.getType()))
                        .limit(1))
                .map(NodeAddress::getAddress)
                .filter(address -> !address.equals(own))
                .toList();
    }

    /** Writes containerd's registry configuration files, which containerd reads at each pull. */
    private static void tellContainerd(NodeIdentity self, NodePaths paths, RegistryHosts registries) {
        Path authorities = paths.agent().resolve("etc/containerd/mirror-ca.crt");
        try {
            AtomicFile.write(authorities, self.serverAuthorities(), "rw-r--r--");
            registries
                    .withOwnMirror(new RegistryHosts.OwnMirror(
                            "https://127.0.0.1:" + PORT,
                            authorities,
                            NodeFile.KUBELET_CLIENT_CERTIFICATE.inAgent(paths.agent()),
                            paths.agent().resolve("client-kubelet.key")))
                    .writeInto(paths.registryHosts());
        } catch (IOException e) {
            throw new UncheckedIOException("failed to configure containerd to use the embedded registry", e);
        }
    }

    @Override
    public void close() {
        listener.close();
        others.close();
    }
}
