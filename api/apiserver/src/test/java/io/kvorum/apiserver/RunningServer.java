package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apiserver.admission.AdmissionSettings;
import io.kvorum.apiserver.admission.optional.AdmissionArguments;
import io.kvorum.apiserver.admission.plugin.NodeTolerationDefaults;
import io.kvorum.apiserver.admission.podsecurity.PodSecuritySettings;
import io.kvorum.apiserver.audit.Audit;
import io.kvorum.apiserver.audit.AuditArguments;
import io.kvorum.apiserver.authn.external.AuthenticationArguments;
import io.kvorum.apiserver.authn.external.ServiceAccountArguments;
import io.kvorum.apiserver.authz.AuthorizationArguments;
import io.kvorum.apiserver.bootstrap.ClusterIdentity;
import io.kvorum.apiserver.discovery.HealthCheck;
import io.kvorum.apiserver.discovery.VersionInfo;
import io.kvorum.apiserver.proxy.Egress;
import io.kvorum.apiserver.proxy.KubeletCertificate;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.http.Endpoint;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.HttpsServer;
import io.kvorum.http.LocalCall;
import io.kvorum.http.Tls;
import io.kvorum.http.Tls.ClientCertificates;
import io.kvorum.kinds.Kinds;
import io.kvorum.kinds.ServedKinds;
import io.kvorum.kinds.builtin.BuiltInKinds;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.argument.ArgumentValues;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.mvcc.Operation;
import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.Identity;
import io.kvorum.pki.LeafProfile;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.Trust;
import io.kvorum.pki.token.ServiceAccountTokens;
import io.kvorum.registry.Registry;
import io.kvorum.registry.request.RegistryConfiguration;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import io.kvorum.store.testing.SingleMemberLog;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A complete API server with an HTTPS listener and a real store, for tests. */
final class RunningServer implements AutoCloseable {
    static final String AUDIENCE = "https://kubernetes.default.svc.cluster.local";
    private static final Kinds KINDS = BuiltInKinds.load();

    private final CertificateAuthority clientCa;
    private final CertificateAuthority serverCa;
    private final Store store;
    private final Registry registry;
    private final Audit audit;
    private final ApiServer api;
    private final HttpsServer listener;
    private final TaskRegistry tasks = new TaskRegistry();
    private final List<HttpsServer> others = new ArrayList<>();
    /** The tunnel port of each node. */
    private final Map<String, Integer> tunnels = new ConcurrentHashMap<>();

    RunningServer(Path directory) throws Exception {
        this(directory, Map.of());
    }

    /** @param arguments by upstream's names, as {@code --kube-apiserver-arg} gives them */
    RunningServer(Path directory, Map<String, String> arguments) throws Exception {
        this(directory, arguments, ApiServerConfig.Limits.STANDARD);
    }

    RunningServer(Path directory, Map<String, String> arguments, ApiServerConfig.Limits limits) throws Exception {
        this(directory, arguments, limits, new SingleMemberLog());
    }

    RunningServer(Path directory, Map<String, String> arguments, ApiServerConfig.Limits limits, SingleMemberLog log)
            throws Exception {
        InstantSource clock = InstantSource.system();
        clientCa = CertificateAuthority.openOrCreate(directory, "client-ca", "client-ca", clock);
        serverCa = CertificateAuthority.openOrCreate(directory, "server-ca", "server-ca", clock);
        CertificateAuthority frontProxyCa =
                CertificateAuthority.openOrCreate(directory, "request-header-ca", "request-header-ca", clock);
        store = EmbeddedStore.open(EngineConfig.in(directory.resolve("db")), log, clock);
        registry =
                new Registry(store, new ServedKinds(KINDS), clock, new SecureRandom(), RegistryConfiguration.STANDARD);
        registry.start();
        SSLContext kubeletTls = Trust.clientContext(
                new KubeletCertificate(Trust.in(serverCa.chain())),
                new ReloadableKeyManager(clientCa.issue(LeafProfile.client("system:apiserver", "system:masters"))));
        ArgumentValues given = ArgumentValues.ofApiServer(arguments);
        audit = Audit.open(new AuditArguments(given), clock, new PrometheusRegistry());
        api = new ApiServer(
                new ApiServerConfig(
                        new AuthenticationArguments(given).config(Trust.in(clientCa.chain()), List.of(AUDIENCE), clock),
                        new ClusterIdentity(
                                "10.43.0.1",
                                6443,
                                new ClusterIdentity.ClientAuthorities(
                                        Pem.encode(clientCa.chain()), Pem.encode(frontProxyCa.chain())),
                                () -> List.of("192.0.2.1"),
                                List::of),
                        new VersionInfo("v1.36.0+kvorum1", "", "2026-01-01T00:00:00Z"),
                        "192.0.2.1:6443",
                        limits,
                        new AdmissionSettings(
                                NodeTolerationDefaults.STANDARD,
                                PodSecuritySettings.NONE,
                                true,
                                _ -> false,
                                AdmissionArguments.plugins(given)),
                        Egress.ANY_HOST,
                        AuthorizationArguments.webhook(given)),
                new ApiServerParts(
                        registry,
                        new ServiceAccountTokens(
                                        CertificateAuthority.newKeys(),
                                        List.of(),
                                        AUDIENCE,
                                        clock,
                                        () -> UUID.randomUUID().toString())
                                .with(ServiceAccountArguments.overrides(given)),
                        () -> kubeletTls,
                        node -> tunnels.containsKey(node) ? OptionalInt.of(tunnels.get(node)) : OptionalInt.empty(),
                        new ReloadableKeyManager(frontProxyCa.issue(LeafProfile.client("system:auth-proxy"))),
                        audit,
                        new PrometheusRegistry(),
                        clock,
                        new SecureRandom(),
                        List.of(HealthCheck.ofWrites(
                                "etcd", "no quorum", () -> store.status().quorumLostAt() == null)),
                        tasks));
        api.start();
        listener = listener(api, LeafProfile.server("server", List.of("127.0.0.1", "localhost")));
        if (!api.awaitBootstrap(Duration.ofSeconds(30))) {
            throw new IllegalStateException("no bootstrap within 30 s");
        }
    }

    /** Puts into the store what no release can read. */
    void damage(String key) {
        store.txn(
                new Operation.Txn(
                        List.of(), List.of(new Operation.Put(Key.of(key), Bytes.utf8("{damaged"))), List.of()),
                null);
    }

    boolean isStored(String key) {
        return !store.range(new Operation.Range(KeyRange.single(Key.of(key))), Consistency.LINEARIZABLE)
                .answer()
                .items()
                .isEmpty();
    }

    /** Registers a tunnel to the node's kubelet. */
    void tunnel(String node, int port) {
        tunnels.put(node, port);
    }

    /** Starts the kubelet of a node on the loopback address. */
    int serve(String node, Endpoint endpoint) {
        return serve(LeafProfile.server(node, List.of(node, "127.0.0.1", "localhost")), endpoint);
    }

    int serve(LeafProfile certificate, Endpoint endpoint) {
        HttpsServer other = listener(endpoint, certificate);
        others.add(other);
        return other.addresses().getFirst().getPort();
    }

    /** A pod of the namespace web, with a container c, on a new node whose kubelet listens there. */
    void runPod(String name, String node, int kubelet) throws Exception {
        admin().post("/api/v1/nodes", "{'apiVersion':'v1','kind':'Node','metadata':{'name':'%s'}}".formatted(node));
        Answer status = admin().put(
                        "/api/v1/nodes/%s/status".formatted(node),
                        ("{'apiVersion':'v1','kind':'Node','metadata':{'name':'%s'},'status':{'addresses':"
                                        + "[{'type':'InternalIP','address':'127.0.0.1'}],"
                                        + "'daemonEndpoints':{'kubeletEndpoint':{'Port':%d}}}}")
                                .formatted(node, kubelet));
        assertThat(status.code()).as(status.text()).isEqualTo(200);
        createPod(name);
        Answer bound = admin().post(
                        "/api/v1/namespaces/web/pods/%s/binding".formatted(name),
                        "{'apiVersion':'v1','kind':'Binding','metadata':{'name':'%s'},'target':{'kind':'Node','name':'%s'}}"
                                .formatted(name, node));
        assertThat(bound.code()).as(bound.text()).isEqualTo(201);
    }

    Answer createPod(String name) throws Exception {
        return admin().post(
                        "/api/v1/namespaces/web/pods",
                        "{'apiVersion':'v1','kind':'Pod','metadata':{'name':'%s'},'spec':{'containers':[{'name':'c','image':'i'}]}}"
                                .formatted(name));
    }

    /** Creates the namespace web and its default service account. */
    void makeWeb() throws Exception {
        admin().post("/api/v1/namespaces", "{'apiVersion':'v1','kind':'Namespace','metadata':{'name':'web'}}");
        admin().post(
                        "/api/v1/namespaces/web/serviceaccounts",
                        "{'apiVersion':'v1','kind':'ServiceAccount','metadata':{'name':'default'}}");
    }

    private HttpsServer listener(Endpoint endpoint, LeafProfile certificate) {
        Identity serving = serverCa.issue(certificate);
        HttpsServer https = new HttpsServer(
                HttpConfig.listeningOn(new InetSocketAddress("127.0.0.1", 0)),
                new Tls(new ReloadableKeyManager(serving), Trust.in(clientCa.chain()), ClientCertificates.WANTED),
                endpoint);
        https.start();
        return https;
    }

    int port() {
        return listener.addresses().getFirst().getPort();
    }

    SSLContext tls(String user, String... groups) {
        return Trust.clientContext(
                serverCa.chain(), new ReloadableKeyManager(clientCa.issue(LeafProfile.client(user, groups))));
    }

    /** Writes the administrator's kubeconfig. */
    Path kubeconfig(Path directory) throws IOException {
        Identity admin = clientCa.issue(LeafProfile.client("system:admin", "system:masters"));
        String config = """
                apiVersion: v1
                kind: Config
                clusters: [{name: c, cluster: {server: 'https://127.0.0.1:%d', certificate-authority-data: %s}}]
                users: [{name: u, user: {client-certificate-data: %s, client-key-data: %s}}]
                contexts: [{name: x, context: {cluster: c, user: u}}]
                current-context: x
                """.formatted(
                        port(),
                        base64(Pem.encode(serverCa.chain())),
                        base64(Pem.encode(admin.chain())),
                        base64(Pem.encode(admin.key())));
        return Files.writeString(directory.resolve("kubeconfig"), config);
    }

    /** Writes a kubeconfig that has only a token. */
    Path kubeconfig(Path directory, String token) throws IOException {
        String config = """
                apiVersion: v1
                kind: Config
                clusters: [{name: c, cluster: {server: 'https://127.0.0.1:%d', certificate-authority-data: %s}}]
                users: [{name: u, user: {token: '%s'}}]
                contexts: [{name: x, context: {cluster: c, user: u}}]
                current-context: x
                """.formatted(port(), base64(Pem.encode(serverCa.chain())), token);
        return Files.writeString(Files.createTempFile(directory, "kubeconfig", ""), config);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns an in-process administrator client. */
    LocalCall local() {
        return LocalCall.to(
                api,
                clientCa.issue(LeafProfile.client("system:admin", "system:masters"))
                        .chain());
    }

    Client admin() {
        return client("system:admin", "system:masters");
    }

    Client client(String user, String... groups) {
        return new Client(tls(user, groups), "");
    }

    Client withToken(String token) {
        return new Client(Trust.clientContext(serverCa.chain(), null), token);
    }

    TaskRegistry tasks() {
        return tasks;
    }

    @Override
    public void close() {
        api.close();
        listener.stop(Duration.ZERO);
        others.forEach(other -> other.stop(Duration.ZERO));
        audit.close();
        registry.close();
        store.close();
    }

    /** A response. */
    record Answer(int code, String text, java.net.http.HttpHeaders headers) {
        JsonNode at(String pointer) {
            return Objects.requireNonNull(JsonMapper.shared().readTree(text)).at(pointer);
        }
    }

    /** A client with one identity. */
    final class Client {
        private final HttpClient http;
        private final String token;

        Client(SSLContext tls, String token) {
            this.http = HttpClient.newBuilder().sslContext(tls).build();
            this.token = token;
        }

        Answer get(String path, String... headers) throws Exception {
            return send("GET", path, "", headers);
        }

        Answer delete(String path) throws Exception {
            return send("DELETE", path, "");
        }

        /** Single quotes stand for double ones. */
        Answer post(String path, String body) throws Exception {
            return send("POST", path, body);
        }

        Answer put(String path, String body) throws Exception {
            return send("PUT", path, body);
        }

        /** @param type json, merge, strategic or apply */
        Answer patch(String path, String type, String body) throws Exception {
            String media = type.equals("apply")
                    ? "application/apply-patch+yaml"
                    : "application/%spatch+json"
                            .formatted(
                                    switch (type) {
                                        case "json" -> "json-";
                                        case "merge" -> "merge-";
                                        default -> "strategic-merge-";
                                    });
            return send("PATCH", path, body, "Content-Type", media);
        }

        /** Streams the lines of a response; closing cancels it. */
        Stream<String> lines(String path) throws Exception {
            HttpRequest request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port() + path))
                    .build();
            return http.send(request, BodyHandlers.ofLines()).body();
        }

        /** Sends and receives bytes; an empty body is none. */
        HttpResponse<byte[]> bytes(String method, String path, byte[] body, String... headers) throws Exception {
            HttpRequest.Builder request = request(method, path, BodyPublishers.ofByteArray(body), headers);
            return http.send(request.build(), BodyHandlers.ofByteArray());
        }

        /** Opens a streaming response. */
        HttpResponse<InputStream> stream(String path, String... headers) throws Exception {
            return http.send(
                    request("GET", path, BodyPublishers.noBody(), headers).build(), BodyHandlers.ofInputStream());
        }

        Answer send(String method, String path, String body, String... headers) throws Exception {
            var request = request(method, path, BodyPublishers.ofString(body.replace('\'', '"')), headers);
            var response = http.send(request.build(), BodyHandlers.ofString());
            return new Answer(response.statusCode(), response.body(), response.headers());
        }

        private HttpRequest.Builder request(
                String method, String path, HttpRequest.BodyPublisher body, String... headers) {
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port() + path))
                    .timeout(Duration.ofSeconds(30))
                    .method(method, body);
            if (!token.isEmpty()) {
                request.header("Authorization", "Bearer " + token);
            }
            if (headers.length > 0) {
                request.headers(headers);
            }
            return request;
        }
    }
}
