package io.kvorum.membership.node;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.membership.ClusterRelease;
import io.kvorum.model.Bytes;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.CertificateRequest;
import io.kvorum.pki.Identity;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.Trust;
import io.kvorum.pki.revocation.NodeBinding;
import io.kvorum.supervisor.ExpiredCertificate;
import io.kvorum.supervisor.NodeIdentities;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Obtains a node's certificates and the cluster settings. Uses valid files on disk without contacting a server, and requests the rest,
 * retrying indefinitely. Not thread-safe.
 */
public final class NodeBootstrap {
    private static final Logger LOG = LoggerFactory.getLogger(NodeBootstrap.class);
    private static final String PAGES = "/v1-k3s/";

    private final JoiningNode node;
    private final ServerToken token;
    private final List<X509Certificate> serverAuthorities;
    private final List<URI> servers;
    private final InstantSource clock;
    private final CountDownLatch closing;

    /** True if the serving certificate lacks an address of this node and no server has replaced it since the start. */
    private boolean isServingOutdated;

    /**
     * @param authorities the cluster's server CAs
     * @param balancer the node's local load balancer
     * @param closing stops the wait for servers
     */
    public NodeBootstrap(
            JoiningNode node,
            ServerToken token,
            List<X509Certificate> authorities,
            URI balancer,
            InstantSource clock,
            CountDownLatch closing) {
        this.node = node;
        this.token =
                token.as("node"); // the servers accept the user name "node" with the server token or the agent token
        this.serverAuthorities = List.copyOf(authorities);
        // the configured address first, so that the servers add a load balancer's address to their SANs
        this.servers = List.of(node.server(), balancer);
        this.clock = clock;
        this.closing = closing;
    }

    /** One of this node's certificates. */
    private record Leaf(String file, String page, String commonName, List<String> names) {}

    private Leaf kubelet() {
        return new Leaf("client-kubelet", "client-kubelet.crt", "system:node:" + node.name(), List.of());
    }

    private static Leaf kubeProxy() {
        return new Leaf("client-kube-proxy", "client-kube-proxy.crt", "system:kube-proxy", List.of());
    }

    private static Leaf controller() {
        return new Leaf("client-k3s-controller", "client-k3s-controller.crt", "system:k3s-controller", List.of());
    }

    private Leaf serving() {
        return new Leaf("serving-kubelet", "serving-kubelet.crt", node.name(), node.addresses());
    }

    /** @throws JoinRejected if a server rejects the node permanently */
    public NodeCredentials credentials() throws InterruptedException {
        NodePassword.repair(
                node.passwordFile(),
                Files.exists(node.directory().resolve(kubelet().file() + ".crt")));
        ServerClient client = client(null);
        List<X509Certificate> clientAuthorities = clientAuthorities(client);
        X509Certificate clients = clientAuthorities.getFirst();
        X509Certificate servings = serverAuthorities.getFirst();
        var kubelet = new ReloadableKeyManager(kubeletIdentity(client, clients));
        return new NodeCredentials(
                kubelet,
                new ReloadableKeyManager(identity(client, kubeProxy(), clients, kubelet)),
                new ReloadableKeyManager(identity(client, controller(), clients, kubelet)),
                new ReloadableKeyManager(servingIdentity(client, servings, kubelet)),
                serverAuthorities,
                clientAuthorities);
    }

    private Identity kubeletIdentity(ServerClient client, X509Certificate authority) throws InterruptedException {
        var files = new NodeCertificateFiles(node.directory(), kubelet().file());
        Optional<Identity> expired = files.stored(authority, kubelet().commonName(), List.of())
                .filter(stored -> NodeCertificateFiles.hasExpired(stored, clock.instant()));
        if (expired.isEmpty()) {
            return identity(client, kubelet(), authority, null);
        }
        try {
            return new JoinRetry(closing)
                    .until("a replacement for the expired certificate", () -> replaceExpired(expired.get()));
        } catch (JoinRejected rejection) {
            throw new JoinRejected(
                    "%s expired on %s, and renewing it failed: %s. Give this agent a valid token"
                            .formatted(
                                    node.directory().resolve(kubelet().file() + ".crt"),
                                    expired.get().certificate().getNotAfter().toInstant(),
                                    rejection.getMessage()),
                    rejection);
        }
    }

    /** Uses the token if it is still valid, and otherwise the expired certificate's key. */
    private Identity replaceExpired(Identity expired) throws IOException {
        Identity fresh;
        try {
            fresh = signed(withToken(client(null)), kubelet());
        } catch (ServerRequestFailed rejection) {
            if (rejection.status() != 401) {
                throw rejection;
            }
            var keys = new KeyPair(expired.certificate().getPublicKey(), expired.key());
            ServerRequest request = request(ExpiredCertificate.PATH, kubelet(), keys)
                    .header(ExpiredCertificate.HEADER, ExpiredCertificate.headerValue(expired.chain()));
            fresh = new Identity(
                    expired.key(), Pem.certificatesIn(client(null).send(request).text()));
        }
        new NodeCertificateFiles(node.directory(), kubelet().file()).write(fresh);
        LOG.atInfo().addKeyValue("certificate", kubelet().file()).log("replaced an expired certificate");
        return fresh;
    }

    private ServerClient client(@Nullable KeyManager identity) {
        return new ServerClient(servers, Trust.forServers(serverAuthorities, identity));
    }

    private List<X509Certificate> clientAuthorities(ServerClient client) throws InterruptedException {
        Path file = node.clientCa();
        List<X509Certificate> present = CertificateFile.read(file);
        boolean hasSignedKubelet = !present.isEmpty()
                && new NodeCertificateFiles(node.directory(), kubelet().file())
                        .stored(present.getFirst(), kubelet().commonName(), List.of())
                        .isPresent();
        if (hasSignedKubelet) {
            return present;
        }
        String pem = new JoinRetry(closing).until("the client CA", () -> page(withToken(client), "client-ca.crt"));
        CertificateFile.write(file, pem);
        return Pem.certificates(file);
    }

    /**
     * Returns the serving certificate. A stored one lacks an address if the address has changed, or if the API servers use it too. The
     * node then requests another certificate once, but does not wait for a server.
     */
    private Identity servingIdentity(ServerClient client, X509Certificate authority, ReloadableKeyManager kubelet)
            throws InterruptedException {
        Leaf leaf = serving();
        var files = new NodeCertificateFiles(node.directory(), leaf.file());
        Optional<Identity> stored = files.present(authority, leaf.commonName(), List.of(), clock.instant())
                .filter(each -> isOfGeneration(each, kubelet));
        if (stored.isEmpty()) {
            return identity(client, leaf, authority, kubelet);
        }
        if (NodeCertificateFiles.holds(stored.get().certificate(), leaf.names())) {
            return stored.get();
        }
        try {
            Identity fresh = missing(client, leaf, kubelet);
            files.write(fresh);
            return fresh;
        } catch (IOException e) {
            LOG.atWarn()
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to request a serving certificate, starting with the stored one");
            isServingOutdated = true;
            return stored.get();
        }
    }

    /** @param kubelet the node's existing client certificate; null if it has none */
    private Identity identity(
            ServerClient client, Leaf leaf, X509Certificate authority, @Nullable ReloadableKeyManager kubelet)
            throws InterruptedException {
        var files = new NodeCertificateFiles(node.directory(), leaf.file());
        Optional<Identity> present = files.present(authority, leaf.commonName(), leaf.names(), clock.instant())
                .filter(each -> kubelet == null || isOfGeneration(each, kubelet));
        if (present.isPresent()) {
            return present.get();
        }
        Identity fresh =
                new JoinRetry(closing).until("the certificate " + leaf.file(), () -> missing(client, leaf, kubelet));
        files.write(fresh);
        LOG.atInfo()
                .addKeyValue("certificate", leaf.file())
                .addKeyValue("until", fresh.certificate().getNotAfter().toInstant())
                .log("received a signed certificate");
        return fresh;
    }

    /** The name gets a new generation if the host has lost its password and its kubelet's certificate, but not the others. */
    private static boolean isOfGeneration(Identity identity, ReloadableKeyManager kubelet) {
        return generation(identity).equals(generation(kubelet.identity()));
    }

    private static String generation(Identity identity) {
        return NodeBinding.of(identity.certificate())
                .map(NodeBinding::generation)
                .orElse("");
    }

    /** A node whose address changed needs a certificate long after it joined, when its token may have expired or been rotated. */
    private Identity missing(ServerClient client, Leaf leaf, @Nullable KeyManager kubelet) throws IOException {
        return kubelet == null ? signed(withToken(client), leaf) : renewed(client(kubelet), leaf);
    }

    /** Returns true if other credentials may succeed. */
    private static boolean isOfCaller(ServerRequestFailed rejection) {
        return rejection.status() == 401 || rejection.status() == 403;
    }

    /**
     * Generates a key and asks a server to sign a certificate for it. The private key stays on the node; the server sees only the
     * certificate request.
     */
    private Identity signed(ServerClient client, Leaf leaf) throws IOException {
        KeyPair keys = CertificateAuthority.newKeys();
        ServerRequest request = request(PAGES + leaf.page(), leaf, keys);
        var identity = new Identity(
                keys.getPrivate(), Pem.certificatesIn(client.send(request).text()));
        if (!NodeCertificateFiles.holds(identity.certificate(), leaf.names())) {
            LOG.atWarn()
                    .addKeyValue("address", leaf.names())
                    .log("the kubelet's certificate omits an address that the API servers also use");
        }
        return identity;
    }

    private ServerRequest request(String path, Leaf leaf, KeyPair keys) {
        return ServerRequest.post(
                        path, "application/octet-stream", Bytes.wrap(CertificateRequest.of(keys, leaf.commonName())))
                .header("k3s-Node-Name", node.name())
                .header(NodeBinding.HEADER, "true")
                .header(NodeIdentities.PASSWORD_HEADER, NodePassword.ensure(node.passwordFile()))
                .header("k3s-Node-IP", String.join(",", node.addresses()));
    }

    private ServerClient withToken(ServerClient client) {
        return client.authorizedBy(token.authorization());
    }

    private static String page(ServerClient client, String name) throws IOException {
        return client.send(ServerRequest.get(PAGES + name)).text();
    }

    /** Fetches the settings, or uses the cached ones if no server responds. */
    public ClusterSettings settings(NodeCredentials credentials) throws InterruptedException {
        ServerClient client = client(credentials.kubelet());
        Optional<ClusterSettings> kept = lastSettings(node);
        if (kept.isPresent()) {
            return refreshed(client, kept.get());
        }
        String document = new JoinRetry(closing).until("the cluster's settings", () -> {
            ClusterRelease.FOR_AGENT.requireSupported(client);
            return page(withToken(client), "config");
        });
        ClusterSettings settings = ClusterSettings.parse(document);
        node.record(NodeFile.CLUSTER_SETTINGS).write(document);
        return settings;
    }

    private ClusterSettings refreshed(ServerClient client, ClusterSettings kept) {
        try {
            String document = page(client, "config");
            ClusterSettings settings = ClusterSettings.parse(document);
            node.record(NodeFile.CLUSTER_SETTINGS).write(document);
            return settings;
        } catch (IOException | IllegalArgumentException notNow) {
            LOG.atWarn()
                    .addKeyValue("why", notNow.getMessage())
                    .log("failed to fetch the cluster settings from any server, starting with the cached settings");
            return kept;
        }
    }

    /** The cached settings; empty on a node that has never joined. */
    public static Optional<ClusterSettings> lastSettings(JoiningNode node) {
        try {
            return node.record(NodeFile.CLUSTER_SETTINGS).read().map(ClusterSettings::parse);
        } catch (IllegalArgumentException damaged) {
            return Optional.empty();
        }
    }

    /**
     * Renews the certificates that expire soon, and client certificates that are not bound to this node. New handshakes use the new ones.
     *
     * @return the number renewed
     * @throws IOException if no server responds, or one rejects the request
     */
    int renew(NodeCredentials credentials) throws IOException {
        int renewed = 0;
        ServerClient client = client(credentials.kubelet());
        try {
            // The clock was set after the start, or the host was suspended.
            if (hasExpired(credentials)) {
                credentials
                        .kubelet()
                        .replace(replaceExpired(credentials.kubelet().identity()));
                renewed++;
            }
            renewed += renew(client, kubeProxy(), credentials.kubeProxy(), true);
            renewed += renew(client, controller(), credentials.controller(), true);
            // After a revocation, an unbound shared certificate works only next to an unbound kubelet certificate.
            renewed += renew(
                    client,
                    kubelet(),
                    credentials.kubelet(),
                    isBound(credentials.kubeProxy().identity()));
            renewed += renew(client, serving(), credentials.kubeletServing(), false);
            isServingOutdated = false;
        } catch (IOException | RuntimeException failure) {
            Stream.of(
                            credentials.kubelet(),
                            credentials.kubeProxy(),
                            credentials.controller(),
                            credentials.kubeletServing())
                    .filter(keys -> NodeCertificateFiles.isDue(keys.identity(), clock.instant()))
                    .forEach(ReloadableKeyManager::countRenewalFailure);
            throw failure;
        }
        return renewed;
    }

    /**
     * Stores the node password again if the Node was deleted, so that no other host can take the name while this one runs.
     *
     * @return false if it must be repeated
     */
    boolean keepPassword(NodeCredentials credentials) {
        try {
            var _ = client(credentials.kubelet())
                    .send(ServerRequest.post(NodeIdentities.PASSWORD_PATH)
                            .header(NodeIdentities.PASSWORD_HEADER, NodePassword.ensure(node.passwordFile())));
            return true;
        } catch (ServerRequestFailed failure) {
            return failure.isPermanent();
        }
    }

    boolean hasExpired(NodeCredentials credentials) {
        return NodeCertificateFiles.hasExpired(credentials.kubelet().identity(), clock.instant());
    }

    private static boolean isBound(Identity identity) {
        return NodeBinding.of(identity.certificate()).isPresent();
    }

    private int renew(ServerClient client, Leaf leaf, ReloadableKeyManager shown, boolean needsBinding)
            throws IOException {
        boolean isDue = (isServingOutdated && leaf.equals(serving()))
                || NodeCertificateFiles.isDue(shown.identity(), clock.instant());
        if (!isDue && (!needsBinding || isBound(shown.identity()))) {
            return 0;
        }
        Identity fresh = renewed(client, leaf);
        new NodeCertificateFiles(node.directory(), leaf.file()).write(fresh);
        shown.replace(fresh);
        LOG.atInfo()
                .addKeyValue("certificate", leaf.file())
                .addKeyValue("until", fresh.certificate().getNotAfter().toInstant())
                .log("renewed a certificate");
        return 1;
    }

    /**
     * Requests a renewed certificate. Authenticates with the current certificate first, so that renewal also works after a token
     * rotation.
     */
    private Identity renewed(ServerClient client, Leaf leaf) throws IOException {
        try {
            return signed(client, leaf);
        } catch (ServerRequestFailed rejection) {
            if (!isOfCaller(rejection)) {
                throw rejection;
            }
            return signed(withToken(client), leaf);
        }
    }
}
