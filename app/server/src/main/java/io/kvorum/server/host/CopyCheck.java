package io.kvorum.server.host;

import io.kvorum.controlplane.ControlPlaneSettings;
import io.kvorum.files.AtomicFile;
import io.kvorum.files.FileDamage;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.membership.node.JoiningNode;
import io.kvorum.model.OperatorError;
import io.kvorum.model.SubjectName;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.Trust;
import io.kvorum.server.config.ServerConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * Stops a node that runs from a copied disk, if the original responds at the address that the disk has recorded. The refusal is stored, so
 * that it also holds when the original is unreachable later. One owner starts and closes it.
 */
public final class CopyCheck implements AutoCloseable {
    /** A node whose address has changed waits this long for the previous one. */
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);

    private static final Duration HANDSHAKE_LIMIT = Duration.ofSeconds(10);
    /** Covers hosts that boot together. Later, the original would be the one with outdated data. */
    private static final Duration WATCH_TIME = Duration.ofMinutes(5);

    private static final String MARKER = "agent/is-copy";
    private static final String MEMBER_CERTIFICATE = "server/tls/etcd/peer-server-client.crt";
    private static final int URI_NAME = 6;

    private final Path marker;
    private final List<X509Certificate> own;
    private final List<InetSocketAddress> previous;
    private volatile @Nullable BackgroundTask task;

    /** @param own the certificate that identifies the node on this port; empty if a copy would be harmless */
    private CopyCheck(Path dataDir, List<String> addresses, List<X509Certificate> own, int port) {
        this.marker = dataDir.resolve(MARKER);
        this.own = own;
        var record = new InterfaceRecord(dataDir.resolve("agent"));
        this.previous = Stream.concat(
                        record.read().values().stream().map(NodeInterface::address),
                        record.certifiedAddresses().stream())
                .distinct()
                .filter(address -> !addresses.contains(address))
                .map(address -> new InetSocketAddress(address, port))
                .filter(address -> !address.getAddress().isLoopbackAddress())
                .toList();
    }

    /** Two copies of one etcd member would let both sides of a partition accept writes, whatever their node names. */
    public static CopyCheck ofServer(ServerConfig config) {
        boolean hasPeers =
                StoreOrigin.hasKnownServers(config.serverDirectory()) && StoreOrigin.hasLog(config.serverDirectory());
        return new CopyCheck(
                config.dataDir(),
                config.node().addresses(),
                hasPeers ? chain(config.dataDir().resolve(MEMBER_CERTIFICATE)) : List.of(),
                ControlPlaneSettings.PEER_PORT);
    }

    /** A copy of an agent with another node name is a new node. */
    public static CopyCheck ofAgent(Path dataDir, JoiningNode node, int kubeletPort) {
        List<X509Certificate> chain = chain(node.directory().resolve("serving-kubelet.crt"));
        boolean hasSameName = !chain.isEmpty()
                && SubjectName.of(chain.getFirst()).commonName().equals(node.name());
        return new CopyCheck(dataDir, node.addresses(), hasSameName ? chain : List.of(), kubeletPort);
    }

    /** Call it after a reset, which makes a copy the only member of another cluster. Its next start issues the certificate again. */
    public static void forgetMember(Path dataDir) {
        AtomicFile.delete(dataDir.resolve(MEMBER_CERTIFICATE));
    }

    /**
     * Looks for the original now, and for some minutes in the background.
     *
     * @param restart makes the node start again for the given reason, which then fails; must not block
     * @throws OperatorError if the node is a copy
     */
    public CopyCheck start(Consumer<String> restart) {
        if (own.size() < 2) {
            AtomicFile.delete(marker);
            return this;
        }
        if (Files.exists(marker) || findOriginal()) {
            throw new OperatorError(
                    ("this host's disk is a copy: the host %s has the same identity. To make this host a new node, run the uninstall"
                                    + " script, which deletes its volumes, and install it with another node name. If the other host will"
                                    + " never run again, delete %s")
                            .formatted(FileDamage.text(marker).orElse("").strip(), marker));
        }
        if (!previous.isEmpty()) {
            long endNanos = System.nanoTime() + WATCH_TIME.toNanos();
            task = BackgroundTask.named("copy-check")
                    .every(CONNECT_LIMIT)
                    .expecting(UncheckedIOException.class)
                    .build(() -> watch(endNanos, restart));
            task.start();
        }
        return this;
    }

    private void watch(long endNanos, Consumer<String> restart) {
        if (findOriginal()) {
            close();
            restart.accept("another host runs with the same identity");
        } else if (System.nanoTime() - endNanos > 0) {
            close();
        }
    }

    private boolean findOriginal() {
        Optional<InetSocketAddress> original =
                previous.stream().filter(this::hasSameIdentity).findFirst();
        original.ifPresent(address -> AtomicFile.write(marker, address.getHostString() + "\n", "rw-r--r--"));
        return original.isPresent();
    }

    private static List<X509Certificate> chain(Path file) {
        try {
            return Pem.certificates(file);
        } catch (PkiException _) {
            return List.of();
        }
    }

    /** The handshake proves that the other host has the key of a certificate from the same CA. */
    private boolean hasSameIdentity(InetSocketAddress address) {
        SSLContext tls = Trust.clientContext(own.subList(1, own.size()), null);
        try (var plain = new Socket(Proxy.NO_PROXY)) {
            plain.connect(address, (int) CONNECT_LIMIT.toMillis());
            plain.setSoTimeout((int) HANDSHAKE_LIMIT.toMillis());
            try (var socket = (SSLSocket)
                    tls.getSocketFactory().createSocket(plain, address.getHostString(), address.getPort(), true)) {
                socket.startHandshake();
                var other = (X509Certificate) socket.getSession().getPeerCertificates()[0];
                return other.getSubjectX500Principal().equals(own.getFirst().getSubjectX500Principal())
                        && uris(other).equals(uris(own.getFirst()));
            }
        } catch (IOException | CertificateParsingException _) {
            return false;
        }
    }

    private static List<String> uris(X509Certificate certificate) throws CertificateParsingException {
        return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                .flatMap(Collection::stream)
                .filter(name -> name.getFirst().equals(URI_NAME))
                .map(name -> name.get(1).toString())
                .toList();
    }

    @Override
    public void close() {
        if (task != null) {
            task.cancel();
        }
    }
}
