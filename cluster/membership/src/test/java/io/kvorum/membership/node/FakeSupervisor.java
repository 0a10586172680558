package io.kvorum.membership.node;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.HttpsServer;
import io.kvorum.http.Tls;
import io.kvorum.http.client.ServerJson;
import io.kvorum.membership.formation.SiteKey;
import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.CertificateRequest;
import io.kvorum.pki.LeafProfile;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.Trust;
import io.kvorum.pki.revocation.NodeBinding;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** A supervisor that serves the join endpoints with real keys over TLS, and records each request and its caller. */
final class FakeSupervisor implements AutoCloseable {
    /** An address that serving certificates omit. */
    static final String SERVER_ADDRESS = "10.0.0.1";

    private static final String SETTINGS = """
            {"ClusterIPRange":{"IP":"10.42.0.0","Mask":"//8AAA=="},
             "ServiceIPRange":{"IP":"10.43.0.0","Mask":"//8AAA=="},
             "ClusterDNS":"10.43.0.10","ClusterDomain":"cluster.local","FlannelBackend":"host-gw","DisableNPC":true,"DisableKubeProxy":true,
             "EgressSelectorMode":"agent","KvorumCriticalFlags":{"embedded-registry":"true"}}""";

    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final AtomicInteger rejections = new AtomicInteger();
    private final CertificateAuthority serverCa;
    private final CertificateAuthority clientCa;
    private final HttpsServer listener;
    private volatile String password = "secret";

    FakeSupervisor(Path directory, InstantSource clock) {
        this(directory, clock, 0);
    }

    FakeSupervisor(Path directory, InstantSource clock, int port) {
        serverCa = CertificateAuthority.openOrCreate(directory, "server-ca", "k3s-server-ca", clock);
        clientCa = CertificateAuthority.openOrCreate(directory, "client-ca", "k3s-client-ca", clock);
        var keys = new ReloadableKeyManager(
                serverCa.issue(LeafProfile.server("kube-apiserver", List.of("kubernetes.default"))));
        Endpoint endpoint = this::answer;
        listener = new HttpsServer(
                HttpConfig.listeningOn(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)),
                new Tls(keys, Trust.in(clientCa.chain()), Tls.ClientCertificates.WANTED),
                endpoint);
        listener.start();
    }

    URI url() {
        return URI.create("https://127.0.0.1:" + listener.addresses().getFirst().getPort());
    }

    ServerToken token() {
        return new ServerToken(ServerToken.hash(Pem.encode(serverCa.chain())), "server", password);
    }

    void rotateToken(String fresh) {
        password = fresh;
    }

    /** Responds to the next requests that the server is not ready. */
    void reject(int requests) {
        rejections.set(requests);
    }

    CertificateAuthority clientCa() {
        return clientCa;
    }

    CertificateAuthority serverCa() {
        return serverCa;
    }

    /** The caller and path of each request since the last call. */
    List<String> asked() {
        List<String> all = List.copyOf(asked);
        asked.clear();
        return all;
    }

    private void answer(Exchange exchange) throws IOException {
        if (exchange.path().equals("/cacerts")) {
            text(exchange, 200, Pem.encode(serverCa.chain()));
            return;
        }
        if (exchange.path().equals(SiteKey.PROOF_PATH)) {
            ServerJson.respondWithText(
                    exchange, 200, new SiteKey(password).proofOf(ServerToken.hash(Pem.encode(serverCa.chain()))));
            return;
        }
        String caller = caller(exchange);
        asked.add(caller + " " + exchange.path());
        if (rejections.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
            text(exchange, 503, "{\"message\":\"not ready yet\"}");
        } else if (caller.isEmpty()) {
            text(exchange, 401, "{\"message\":\"the token is not this cluster's\"}");
        } else {
            serve(exchange);
        }
    }

    private String caller(Exchange exchange) {
        String expected = Base64.getEncoder().encodeToString(("node:" + password).getBytes(StandardCharsets.UTF_8));
        if (exchange.requestHeaders().first("Authorization").isPresent()) {
            return exchange.requestHeaders().first("Authorization").get().equals("Basic " + expected) ? "token" : "";
        }
        return exchange.peerCertificates().isEmpty() ? "" : "certificate";
    }

    private void serve(Exchange exchange) throws IOException {
        String node = exchange.requestHeaders().first("k3s-Node-Name").orElse("");
        var binding = new NodeBinding(node, "");
        switch (exchange.path()) {
            case "/v1-k3s/client-ca.crt" -> text(exchange, 200, Pem.encode(clientCa.chain()));
            case "/v1-k3s/config" -> text(exchange, 200, SETTINGS);
            case "/v1-k3s/client-kubelet.crt" -> sign(exchange, clientCa, LeafProfile.kubelet(binding));
            case "/v1-k3s/client-kube-proxy.crt" -> sign(exchange, clientCa, bound("system:kube-proxy", binding));
            case "/v1-k3s/client-k3s-controller.crt" ->
                sign(exchange, clientCa, bound("system:k3s-controller", binding));
            case "/v1-k3s/serving-kubelet.crt" -> {
                String address = exchange.requestHeaders().first("k3s-Node-IP").orElseThrow();
                sign(
                        exchange,
                        serverCa,
                        LeafProfile.server(
                                node, address.equals(SERVER_ADDRESS) ? List.of(node) : List.of(node, address)));
            }
            default -> text(exchange, 404, "no such page");
        }
    }

    private static LeafProfile bound(String user, NodeBinding binding) {
        return new LeafProfile(
                user,
                List.of(),
                List.of(binding.uri()),
                LeafProfile.client(user).usages());
    }

    private static void sign(Exchange exchange, CertificateAuthority authority, LeafProfile profile)
            throws IOException {
        if (exchange.requestHeaders().first("k3s-Node-Password").orElse("").length() != 32) {
            text(exchange, 403, "{\"message\":\"node password rejected\"}");
            return;
        }
        byte[] request = exchange.body().readAllBytes();
        text(
                exchange,
                200,
                Pem.encode(authority.certify(
                        profile, CertificateRequest.parse(request).key())));
    }

    private static void text(Exchange exchange, int status, String text) throws IOException {
        exchange.respond(status, "text/plain", text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        listener.stop(Duration.ZERO);
    }
}
