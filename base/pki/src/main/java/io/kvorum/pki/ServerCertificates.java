package io.kvorum.pki;

import io.kvorum.files.AtomicFile;
import io.kvorum.model.task.Threads;
import io.kvorum.pki.revocation.NodeBinding;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * All CAs and certificates of a server, in K3s's file layout. Opening it creates missing ones and renews those that expire soon. Only
 * one server process may use it at a time.
 */
public final class ServerCertificates {
    /**
     * The subject alternative names of the serving certificates.
     *
     * @param apiNames all DNS names and addresses of the API server
     * @param etcdNames all names and addresses of this member
     * @param memberUri identifies this member of the replicated log, such as {@code kvorum://member/1a2b}
     */
    public record Names(String nodeName, List<String> apiNames, List<String> etcdNames, String memberUri) {
        public Names {
            apiNames = List.copyOf(apiNames);
            etcdNames = List.copyOf(etcdNames);
        }
    }

    private final Path directory;
    private final CertificateAuthority clientCa;
    private final CertificateAuthority serverCa;
    private final CertificateAuthority requestHeaderCa;
    private final CertificateAuthority etcdServerCa;
    private final CertificateAuthority etcdPeerCa;
    /**
     * The service account keys. They are generated in the background, because generation takes a second on a slow CPU and no token is
     * signed before the API server has started.
     */
    private final FutureTask<List<KeyPair>> serviceAccountKeys;

    private final CertificatesInUse leaves;

    private ServerCertificates(Path directory, InstantSource clock) {
        this.directory = directory;
        this.leaves = new CertificatesInUse(clock);
        this.serviceAccountKeys = serviceAccountKeys(directory.resolve("service.key"));
        this.clientCa = CertificateAuthority.openOrCreate(directory, "client-ca", "k3s-client-ca", clock);
        this.serverCa = CertificateAuthority.openOrCreate(directory, "server-ca", "k3s-server-ca", clock);
        this.requestHeaderCa =
                CertificateAuthority.openOrCreate(directory, "request-header-ca", "k3s-request-header-ca", clock);
        Path etcd = directory.resolve("etcd");
        this.etcdServerCa = CertificateAuthority.openOrCreate(etcd, "server-ca", "etcd-server-ca", clock);
        this.etcdPeerCa = CertificateAuthority.openOrCreate(etcd, "peer-ca", "etcd-peer-ca", clock);
    }

    /** @param directory {@code <data-dir>/server/tls} */
    public static ServerCertificates open(Path directory, InstantSource clock) {
        ServerCertificates all = begin(directory, clock);
        all.awaitServiceAccountKeys();
        return all;
    }

    /** Like {@link #open}, but {@code service.key} may still be being generated; methods that need it block. */
    public static ServerCertificates begin(Path directory, InstantSource clock) {
        return new ServerCertificates(directory, clock);
    }

    /** Blocks until {@code service.key} exists. */
    public List<KeyPair> awaitServiceAccountKeys() {
        try {
            return serviceAccountKeys.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException reason
                    ? reason
                    : new PkiException("cannot generate the service account key", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new PkiException("interrupted while generating the service account key", e);
        }
    }

    private static FutureTask<List<KeyPair>> serviceAccountKeys(Path file) {
        if (Files.exists(file)) {
            var reading = new FutureTask<>(() -> Pem.keyPairs(file));
            reading.run();
            return reading;
        }
        var making = new FutureTask<>(() -> makeServiceKey(file));
        Threads.startPlatform("service-key", making);
        return making;
    }

    private static List<KeyPair> makeServiceKey(Path file) {
        try {
            var generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(2048);
            KeyPair keys = generator.generateKeyPair();
            AtomicFile.write(file, Pem.encode(keys.getPrivate()), "rw-------");
            return List.of(keys);
        } catch (NoSuchAlgorithmException e) {
            throw new PkiException("this JVM does not support RSA", e);
        }
    }

    public CertificateAuthority clientCa() {
        return clientCa;
    }

    public CertificateAuthority serverCa() {
        return serverCa;
    }

    public CertificateAuthority requestHeaderCa() {
        return requestHeaderCa;
    }

    public CertificateAuthority etcdServerCa() {
        return etcdServerCa;
    }

    public CertificateAuthority etcdPeerCa() {
        return etcdPeerCa;
    }

    /** Returns the key pair that signs service account tokens. */
    public KeyPair serviceAccountKeys() {
        return awaitServiceAccountKeys().getFirst();
    }

    /** Returns the previous signing keys, which follow the current one in its file. */
    public List<PublicKey> earlierServiceAccountKeys() {
        return awaitServiceAccountKeys().stream()
                .skip(1)
                .map(KeyPair::getPublic)
                .toList();
    }

    /** Returns the server CA in PEM format. Every join token contains its hash. */
    public String serverCaPem() {
        return Pem.read(directory.resolve("server-ca.crt"));
    }

    public Identity admin() {
        return client("client-admin", LeafProfile.client("system:admin", "system:masters"));
    }

    public Identity supervisor() {
        return client("client-supervisor", LeafProfile.client("system:k3s-supervisor", "system:masters"));
    }

    public Identity controllerManager() {
        return client("client-controller", LeafProfile.client("system:kube-controller-manager"));
    }

    public Identity scheduler() {
        return client("client-scheduler", LeafProfile.client("system:kube-scheduler"));
    }

    /** Returns the API server's client certificate for kubelets. */
    public Identity apiServerClient() {
        return client("client-kube-apiserver", LeafProfile.client("system:apiserver", "system:masters"));
    }

    /** Returns the front-proxy client certificate, with which aggregated API servers trust the forwarded user. */
    public Identity authProxy() {
        return leaves.ensure(
                new LeafFiles(directory, "client-auth-proxy"),
                requestHeaderCa,
                LeafProfile.client("system:auth-proxy"));
    }

    /** Returns the kubelet's client certificate. With another binding, its key managers get the new one. */
    public Identity kubelet(NodeBinding binding, Path agentDirectory) {
        return leaves.ensure(new LeafFiles(agentDirectory, "client-kubelet"), clientCa, LeafProfile.kubelet(binding));
    }

    public Identity kubeProxy(Path agentDirectory) {
        return leaves.ensure(
                new LeafFiles(agentDirectory, "client-kube-proxy"), clientCa, LeafProfile.client("system:kube-proxy"));
    }

    public Identity kubeletServing(String nodeName, List<String> addresses, Path agentDirectory) {
        List<String> names = new ArrayList<>(List.of(nodeName, "localhost", "127.0.0.1", "::1"));
        names.addAll(addresses);
        return leaves.ensure(
                new LeafFiles(agentDirectory, "serving-kubelet"), serverCa, LeafProfile.server(nodeName, names));
    }

    /** Returns the API server's serving certificate, which the supervisor also presents. */
    public Identity apiServing(Names names) {
        return leaves.ensure(
                new LeafFiles(directory, "serving-kube-apiserver"),
                serverCa,
                LeafProfile.server("kube-apiserver", names.apiNames()));
    }

    /** Returns the certificate of the etcd client listener. As in K3s, it is also a client certificate. */
    public Identity etcdServing(Names names) {
        return leaves.ensure(
                new LeafFiles(directory.resolve("etcd"), "server-client"),
                etcdServerCa,
                LeafProfile.peer("etcd-server", names.etcdNames()));
    }

    public Identity etcdClient() {
        return leaves.ensure(
                new LeafFiles(directory.resolve("etcd"), "client"), etcdServerCa, LeafProfile.client("etcd-client"));
    }

    public Identity etcdPeer(Names names) {
        List<String> all = new ArrayList<>(names.etcdNames());
        all.add(names.memberUri());
        return leaves.ensure(
                new LeafFiles(directory.resolve("etcd"), "peer-server-client"),
                etcdPeerCa,
                LeafProfile.peer("etcd-peer", all));
    }

    /** Returns a key manager that presents an identity issued by this object, and its replacement after each renewal. */
    public ReloadableKeyManager live(Identity identity) {
        return leaves.live(identity);
    }

    /**
     * Returns the certificates in the files that this process uses. Nothing renews other files, such as those of a component that is
     * disabled or has not started yet, or those that K3s has left.
     */
    public List<CertificateReport.Line> inUse(Path dataDirectory, Instant now) {
        return new CertificateReport(dataDirectory)
                .lines(List.of(), now).stream()
                        .filter(line -> leaves.contains(line.directory().resolve(line.file())))
                        .toList();
    }

    /** Reissues all certificates in use that are missing or expire soon, and returns their files. */
    public List<Path> renewDue() {
        return leaves.renewDue();
    }

    public List<X509Certificate> clientAuthorities() {
        return clientCa.chain();
    }

    public List<X509Certificate> serverAuthorities() {
        return serverCa.chain();
    }

    private Identity client(String file, LeafProfile profile) {
        return leaves.ensure(new LeafFiles(directory, file), clientCa, profile);
    }
}
