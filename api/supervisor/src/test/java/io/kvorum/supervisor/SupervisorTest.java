package io.kvorum.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Headers;
import io.kvorum.http.LocalCall;
import io.kvorum.http.RequestAudit;
import io.kvorum.model.release.ReleaseWindow;
import io.kvorum.pki.ApiServerNames;
import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.CertificateRequest;
import io.kvorum.pki.LeafProfile;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.revocation.RevokedNodes;
import io.kvorum.supervisor.StoreMembers.JoinRejected;
import io.kvorum.supervisor.StoreMembers.StoreMember;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class SupervisorTest {
    private static final String SECRETS = "/api/v1/namespaces/kube-system/secrets";
    private static final InstantSource CLOCK = InstantSource.fixed(Instant.parse("2026-05-01T00:00:00Z"));

    /** One set of keys for all tests: making them takes most of the time. */
    @TempDir
    private static Path directory;

    private static ServerCertificates certificates;

    private final FakeApi api = new FakeApi();
    private final List<String> learned = new ArrayList<>();
    private final List<StoreMembers.StoreMember> joined = new ArrayList<>();
    private final NodeTunnels tunnels = new NodeTunnels(new Random(1));
    private final RevokedNodes revoked = new RevokedNodes();
    private Supervisor supervisor;

    @BeforeAll
    static void makeKeys() {
        certificates = ServerCertificates.open(directory.resolve("tls"), CLOCK);
    }

    @BeforeEach
    void start() {
        supervisor = new Supervisor(
                new SupervisorParts(
                        directory,
                        certificates,
                        new JoinTokens(() -> "for-servers", () -> "for-agents"),
                        new ClusterApi(api, certificates.supervisor()),
                        new ClusterSettings(
                                List.of("10.42.0.0/16"),
                                List.of("10.43.0.0/16"),
                                List.of("10.43.0.10"),
                                "cluster.local",
                                "vxlan",
                                true,
                                true,
                                false,
                                new TreeMap<>(Map.of("cluster-cidr", "10.42.0.0/16"))),
                        () -> true,
                        new ServingNames() {
                            @Override
                            public ApiServerNames reserved() {
                                return new ApiServerNames(List.of(
                                        "localhost",
                                        "127.0.0.1",
                                        "10.0.0.1",
                                        "fd00::1",
                                        "kubernetes.default",
                                        "*.API.example"));
                            }

                            @Override
                            public void learn(String host, JoinClient client) {
                                learned.add(host);
                            }
                        },
                        tunnels,
                        revoked,
                        (_, _, _) -> true),
                further(),
                api,
                CLOCK);
    }

    private List<Route> further() {
        List<Route> routes = new ArrayList<>(new MemberEndpoints(new Members()).routes());
        routes.add(Route.of(
                "/db/further",
                List.of("GET"),
                Route.Access.SERVERS_AND_ADMINISTRATORS,
                exchange -> exchange.respond(200, "text/plain", new byte[] {'f'})));
        routes.add(Route.of(
                "/v1-k3s/token",
                List.of(),
                Route.Access.SERVERS,
                exchange -> exchange.respond(200, "text/plain", new byte[] {'t'})));
        routes.add(Route.postponing("/db/later", Route.Access.SERVERS, () -> {
            learned.add("prepared");
            return "that takes a moment";
        }));
        return routes;
    }

    private final class Members implements StoreMembers {
        @Override
        public MemberList.Offer offerFor(String nodeName, boolean isWitness) {
            return new MemberList.Offer(true, false);
        }

        @Override
        public String clusterId() {
            return "00000000000000aa";
        }

        @Override
        public List<StoreMember> all() {
            return List.of(new StoreMember(
                    "ffffffffffffffff", "h1-01020304", List.of("https://h1:2380"), List.of("https://h1:2379"), false));
        }

        @Override
        public List<StoreMember> join(String nodeName, StoreMember newcomer) {
            if (nodeName.equals("taken")) {
                throw new JoinRejected("a server named taken runs already", true);
            }
            joined.add(newcomer);
            return all();
        }
    }

    private record Answer(int status, String body) {}

    private Answer call(String method, String path, Headers headers, byte[] body, X509Certificate... shown)
            throws IOException {
        LocalCall call = LocalCall.to(supervisor, List.of(shown));
        try (var response = call.send(method, path, headers, new ByteArrayInputStream(body))) {
            return new Answer(response.status(), new String(response.body().readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    private Answer get(String path, String... userAndPassword) throws IOException {
        return call("GET", path, headers(userAndPassword), new byte[0]);
    }

    private static Headers headers(String... userAndPassword) {
        var headers = new Headers();
        if (userAndPassword.length == 2) {
            headers.set("Authorization", new ServerToken(null, userAndPassword[0], userAndPassword[1]).authorization());
        }
        return headers;
    }

    @Test
    void caIsPublicAndOtherPathsGoToTheApi() throws IOException {
        assertThat(get("/ping").body()).isEqualTo("pong");
        assertThat(get("/cacerts").body()).isEqualTo(certificates.serverCaPem());
        assertThat(get("/api/v1/nodes/none").status()).isEqualTo(404);
        assertThat(api.objects).isEmpty();
    }

    @Test
    void onlyStaticFilesAreServedWithoutAuthentication() throws IOException {
        Path charts = Files.createDirectories(directory.resolve("static/charts"));
        Files.writeString(charts.resolve("shop-1.0.0.tgz"), "chart");
        assertThat(get("/static/charts/shop-1.0.0.tgz").body()).isEqualTo("chart");
        assertThat(get("/static/charts").status()).isEqualTo(404);
        assertThat(get("/static/charts/../../tls/server-ca.crt").status()).isEqualTo(404);
    }

    @Test
    void missingOrWrongTokenIsRejected() throws IOException {
        assertThat(get("/v1-k3s/config").status()).isEqualTo(401);
        assertThat(get("/v1-k3s/config", "node", "wrong").status()).isEqualTo(401);
        assertThat(get("/v1-k3s/config", "server", "for-agents").status()).isEqualTo(401);
        assertThat(get("/v1-k3s/config", "admin", "for-servers").body()).contains("the token is invalid");
    }

    @Test
    void agentTokenCannotFetchClusterKeys() throws IOException {
        assertThat(get("/v1-k3s/config", "node", "for-agents").status()).isEqualTo(200);
        assertThat(get("/v1-k3s/config", "node", "for-servers").status()).isEqualTo(200);
        for (String path : List.of("/v1-k3s/server-bootstrap", "/db/info", "/db/join", "/db/further")) {
            assertThat(get(path, "node", "for-agents").status()).as(path).isEqualTo(403);
        }
        assertThat(get("/db/further", "server", "for-servers").body()).isEqualTo("f");
    }

    @ParameterizedTest
    @CsvSource({
        "Kvorum-Version, v1.36.0+kvorum2060.02e6280a, true",
        "User-Agent, Java-http-client/25.0.3, true",
        "Kvorum-Version, " + ReleaseWindow.PREVIOUS_VERSION + ", false",
        "User-Agent, Java/25.0.3, false",
        "User-Agent, Go-http-client/1.1, false"
    })
    void aNodeOutsideTheReleaseWindowCannotJoin(String header, String value, boolean isRefused) throws IOException {
        for (String path : List.of("/v1-k3s/server-bootstrap", "/v1-k3s/client-kubelet.crt")) {
            Headers headers = headers("server", "for-servers")
                    .set(header, value)
                    .set("k3s-Node-Name", "till")
                    .set("k3s-Node-Password", "password");

            Answer answer = call("GET", path, headers, new byte[0]);

            assertThat(answer.status()).as(path).isEqualTo(isRefused ? 409 : 200);
            assertThat(answer.body().contains("first upgrade it to")).isEqualTo(isRefused);
        }
    }

    @Test
    void aServerGetsEveryKeyAndWritesTheSameFiles() throws IOException {
        byte[] document =
                get("/v1-k3s/server-bootstrap", "server", "for-servers").body().getBytes(StandardCharsets.UTF_8);
        Path other = directory.resolve("other");

        new BootstrapFiles(other).write(document);

        for (String file :
                List.of("tls/server-ca.key", "tls/client-ca.crt", "tls/etcd/peer-ca.key", "tls/service.key")) {
            assertThat(other.resolve(file)).hasSameTextualContentAs(directory.resolve(file));
        }
        assertThat(Files.getPosixFilePermissions(other.resolve("tls/service.key")))
                .hasSize(2);
        ServerCertificates.open(other.resolve("tls"), CLOCK);
    }

    @Test
    void configEncodesCidrsAsGoDoes() throws IOException {
        JsonNode config = json(get("/v1-k3s/config", "node", "for-agents"));

        assertThat(config.path("ClusterIPRange").toString()).isEqualTo("{\"IP\":\"10.42.0.0\",\"Mask\":\"//8AAA==\"}");
        assertThat(config.path("ClusterDNS").asString()).isEqualTo("10.43.0.10");
        assertThat(config.path(ClusterSettings.CRITICAL).path("cluster-cidr").asString())
                .isEqualTo("10.42.0.0/16");
    }

    @Test
    void addressThatANodeUsedToJoinIsRecorded() throws IOException {
        call("GET", "/v1-k3s/config", headers("node", "for-agents").set("Host", "lb.example:6443"), new byte[0]);
        call("GET", "/v1-k3s/config", headers("node", "wrong").set("Host", "evil.example:6443"), new byte[0]);

        assertThat(learned).containsExactly("lb.example");
    }

    @Test
    void aNodeKeepsItsKeyAndGetsACertificateForIt() throws IOException {
        KeyPair keys = CertificateAuthority.newKeys();
        byte[] request = CertificateRequest.of(keys, "whatever");

        Answer client = post("/v1-k3s/client-kubelet.crt", "h2", "secret", request);
        Answer serving = post("/v1-k3s/serving-kubelet.crt", "h2", "secret", request);

        X509Certificate kubelet = Pem.certificatesIn(client.body()).getFirst();
        assertThat(kubelet.getPublicKey()).isEqualTo(keys.getPublic());
        assertThat(kubelet.getSubjectX500Principal().getName()).isEqualTo("CN=system:node:h2,O=system:nodes");
        assertThat(client.body()).doesNotContain("PRIVATE KEY");
        assertThat(Pem.certificatesIn(serving.body()).getFirst().toString()).contains("10.0.0.9", "h2");
    }

    @ParameterizedTest
    @CsvSource({
        "h2, 10.0.0.9, h2 10.0.0.9",
        "h2, '10.0.0.1,10.0.0.9', h2 10.0.0.9",
        "h2, '::ffff:10.0.0.1,10.1,FD00:0::1', h2",
        "kubernetes.default, 10.0.0.9, 10.0.0.9",
        "eu.api.example, 10.0.0.9, 10.0.0.9",
        "010.0.0.1, 10.0.0.9, 10.0.0.9"
    })
    void servingCertificateOmitsTheNamesOfApiServers(String node, String addresses, String expected) throws Exception {
        Headers headers = new Headers().set("k3s-Node-Name", node).set("k3s-Node-IP", addresses);
        byte[] request = CertificateRequest.of(CertificateAuthority.newKeys(), node);

        Answer response = call("POST", "/v1-k3s/serving-kubelet.crt", headers, request, kubeletCertificate(node));

        assertThat(Pem.certificatesIn(response.body()).getFirst().getSubjectAlternativeNames())
                .extracting(name -> name.get(1).toString())
                .containsExactlyInAnyOrder(("localhost 127.0.0.1 kvorum://node/" + node + "/ " + expected).split(" "));
    }

    private static X509Certificate kubeletCertificate(String node) {
        return certificates
                .clientCa()
                .issue(LeafProfile.client("system:node:" + node, "system:nodes"))
                .certificate();
    }

    @Test
    void stalledBodiesHoldNoSeatsAndTimeOut() throws Exception {
        var reading = new CountDownLatch(30);
        InputStream stalled = new InputStream() {
            @Override
            public int read() throws IOException {
                return read(new byte[1], 0, 1);
            }

            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                reading.countDown();
                try {
                    new CountDownLatch(1).await();
                    return -1;
                } catch (InterruptedException e) {
                    throw new InterruptedIOException();
                }
            }
        };
        List<FutureTask<LocalCall.Response>> requests = Stream.generate(() ->
                        new FutureTask<>(() -> LocalCall.to(supervisor, List.of())
                                .send("POST", "/v1-k3s/client-kube-proxy.crt", headers("node", "for-agents"), stalled)))
                .limit(30)
                .toList();
        requests.forEach(Thread::startVirtualThread);
        assertThat(reading.await(30, TimeUnit.SECONDS)).isTrue();

        assertThat(post("/v1-k3s/client-kube-proxy.crt", "h2", "secret", new byte[0])
                        .status())
                .isEqualTo(200);
        assertThat(requests).noneMatch(FutureTask::isDone);
        assertThat(requests)
                .allSatisfy(request -> assertThat(request.get().status()).isEqualTo(503));
    }

    @Test
    void usersAreReportedToTheAuditLogWithoutTheirSecrets() throws IOException {
        api.objects.put(SECRETS + "/bootstrap-token-abcdef", bootstrapToken("2026-05-02T00:00:00Z"));
        List<String> users = new CopyOnWriteArrayList<>();
        Endpoint audited = supervisor.auditedBy(routes -> exchange -> RequestAudit.handle(
                routes, exchange, identity -> users.add(identity.user().name())));

        for (Headers headers : List.of(
                headers("server", "for-servers"),
                headers("node", "for-agents"),
                headers("node", "wrong"),
                headers("", "abcdef.0123456789abcdef"),
                headers())) {
            LocalCall.to(audited, List.of(kubeletCertificate("h2")))
                    .send("GET", "/db/info", headers, InputStream.nullInputStream())
                    .close();
        }

        assertThat(users).containsExactly("server", "node", "system:bootstrap:abcdef", "system:node:h2");
    }

    @Test
    void oldAgentWithoutACsrAlsoGetsAKey() throws IOException {
        Answer answer = call("GET", "/v1-k3s/client-kube-proxy.crt", headers("node", "for-agents"), new byte[0]);

        assertThat(answer.body()).contains("BEGIN CERTIFICATE").contains("PRIVATE KEY");
    }

    @Test
    void nodeNameIsBoundToItsFirstPasswordUntilItsSecretIsDeleted() throws IOException {
        byte[] request = CertificateRequest.of(CertificateAuthority.newKeys(), "h2");
        assertThat(post("/v1-k3s/client-kubelet.crt", "h2", "secret", request).status())
                .isEqualTo(200);
        api.objects.put("/api/v1/nodes/h2", JsonMapper.shared().createObjectNode());

        Answer other = post("/v1-k3s/client-kubelet.crt", "h2", "other", request);

        assertThat(other.status()).isEqualTo(403);
        assertThat(other.body()).contains("node password rejected");
        assertThat(post("/v1-k3s/client-kubelet.crt", "h2", "secret", request).status())
                .isEqualTo(200);

        api.objects.remove("/api/v1/nodes/h2");
        assertThat(post("/v1-k3s/client-kubelet.crt", "h2", "other", request).status())
                .as("the first host may not have registered yet")
                .isEqualTo(403);

        api.objects.remove(SECRETS + "/h2.node-password.k3s");
        assertThat(post("/v1-k3s/client-kubelet.crt", "h2", "other", request).status())
                .as("the machine was replaced")
                .isEqualTo(200);
    }

    @Test
    void nodeWithoutAPasswordSecretCanBeClaimedUnlessItIsAServer() throws IOException {
        ObjectNode server = JsonMapper.shared().createObjectNode();
        server.putObject("metadata").putObject("labels").put("node-role.kubernetes.io/control-plane", "true");
        api.objects.put("/api/v1/nodes/h1", server);
        api.objects.put("/api/v1/nodes/h2", JsonMapper.shared().createObjectNode());

        for (String leaf : List.of("client-kubelet", "serving-kubelet")) {
            assertThat(post("/v1-k3s/" + leaf + ".crt", "h1", "any", new byte[0])
                            .status())
                    .isEqualTo(403);
            assertThat(post("/v1-k3s/" + leaf + ".crt", "h2", "any", new byte[0])
                            .status())
                    .isEqualTo(200);
        }
    }

    @Test
    void nodeCertificateAuthorizesRenewalOnlyForThatNode() throws IOException {
        X509Certificate h2 = certificates
                .clientCa()
                .issue(LeafProfile.client("system:node:h2", "system:nodes"))
                .certificate();
        byte[] request = CertificateRequest.of(CertificateAuthority.newKeys(), "h2");

        assertThat(call("POST", "/v1-k3s/client-kubelet.crt", new Headers().set("k3s-Node-Name", "h2"), request, h2)
                        .status())
                .isEqualTo(200);
        assertThat(call("POST", "/v1-k3s/client-kubelet.crt", new Headers().set("k3s-Node-Name", "h3"), request, h2)
                        .status())
                .isEqualTo(403);
    }

    @Test
    void adminCertificateGrantsAccessToSnapshotsButNotClusterKeysOrToken() throws IOException {
        X509Certificate admin = certificates.admin().certificate();
        assertThat(call("GET", "/db/further", new Headers(), new byte[0], admin).status())
                .isEqualTo(200);
        for (String path : List.of("/v1-k3s/server-bootstrap", "/db/info", "/db/join", "/v1-k3s/token")) {
            assertThat(call("GET", path, new Headers(), new byte[0], admin).status())
                    .as(path)
                    .isEqualTo(403);
        }
        assertThat(get("/v1-k3s/token", "server", "for-servers").body()).isEqualTo("t");
    }

    @Test
    void routeChecksMethodAndAccess() throws IOException {
        byte[] nothing = new byte[0];

        assertThat(call("PUT", "/db/further", headers("server", "for-servers"), nothing)
                        .status())
                .isEqualTo(405);
        assertThat(call("PUT", "/db/further", headers("node", "for-agents"), nothing)
                        .status())
                .isEqualTo(403);
        assertThat(call("PUT", "/ping", new Headers(), nothing).status()).isEqualTo(405);
        assertThat(get("/v1-k3s/nothing", "node", "for-agents").status()).isEqualTo(404);
        assertThat(get("/v1-k3s/nothing").status()).isEqualTo(401);
    }

    @Test
    void unavailableFeatureIsPreparedOnlyForAuthorizedCallers() throws IOException {
        assertThat(get("/db/later", "node", "for-agents").status()).isEqualTo(403);
        assertThat(learned).doesNotContain("prepared");

        assertThat(get("/db/later", "server", "for-servers").status()).isEqualTo(503);
        assertThat(learned).contains("prepared");
    }

    @Test
    void bootstrapTokenAdmitsAgentsUntilItExpires() throws IOException {
        api.objects.put(SECRETS + "/bootstrap-token-abcdef", bootstrapToken("2026-05-02T00:00:00Z"));
        api.objects.put(SECRETS + "/bootstrap-token-oldold", bootstrapToken("2026-04-30T00:00:00Z"));

        assertThat(get("/v1-k3s/config", "", "abcdef.0123456789abcdef").status())
                .isEqualTo(200);
        assertThat(get("/v1-k3s/config", "", "abcdef.0123456789abcdee").status())
                .isEqualTo(401);
        assertThat(get("/v1-k3s/config", "", "oldold.0123456789abcdef").status())
                .isEqualTo(401);
        assertThat(get("/db/info", "", "abcdef.0123456789abcdef").status()).isEqualTo(403);
    }

    @Test
    void expiredCertificateIsRenewedOnlyWithItsKeyAndPasswordAndUntilItsNodeIsRevokedOrDeleted() throws IOException {
        KeyPair keys = CertificateAuthority.newKeys();
        byte[] request = CertificateRequest.of(keys, "h2");
        List<X509Certificate> issued = Pem.certificatesIn(
                post("/v1-k3s/client-kubelet.crt", "h2", "secret", request).body());
        var profile =
                new LeafProfile("system:node:h2", List.of("system:nodes"), List.of(), Set.of(LeafProfile.Usage.CLIENT));
        List<X509Certificate> foreign =
                CertificateAuthority.create("other", CLOCK).certify(profile, keys.getPublic());
        List<X509Certificate> ofProxy = Pem.certificatesIn(
                post("/v1-k3s/client-kube-proxy.crt", "h2", "secret", request).body());

        assertThat(Pem.certificatesIn(renew(issued, "secret", request).body())
                        .getFirst()
                        .getSubjectX500Principal())
                .isEqualTo(issued.getFirst().getSubjectX500Principal());
        assertThat(List.of(
                        renew(issued, "secret", CertificateRequest.of(CertificateAuthority.newKeys(), "h2")),
                        renew(foreign, "secret", request),
                        renew(ofProxy, "secret", request),
                        renew(List.of(), "secret", request),
                        renew(issued, "other", request)))
                .extracting(Answer::status)
                .containsExactly(401, 401, 401, 401, 403);
        for (String generation : List.of("", "allowed-again")) {
            revoked.replace(Map.of("h2", new RevokedNodes.Revocation(generation, Set.of())));
            assertThat(renew(issued, "secret", request).status()).isEqualTo(401);
        }
        revoked.replace(Map.of());
        api.objects.remove(SECRETS + "/h2.node-password.k3s");
        assertThat(renew(issued, "secret", request).status()).isEqualTo(403);
        assertThat(api.objects).doesNotContainKey(SECRETS + "/h2.node-password.k3s");
    }

    private Answer renew(List<X509Certificate> chain, String password, byte[] request) throws IOException {
        Headers headers = new Headers()
                .set(ExpiredCertificate.HEADER, ExpiredCertificate.headerValue(chain))
                .set("k3s-Node-Password", password);
        return call("POST", ExpiredCertificate.PATH, headers, request);
    }

    private static ObjectNode bootstrapToken(String expiration) {
        ObjectNode secret = JsonMapper.shared().createObjectNode().put("type", "bootstrap.kubernetes.io/token");
        Map<String, String> data = new TreeMap<>(Map.of(
                "token-id", "abcdef",
                "token-secret", "0123456789abcdef",
                "usage-bootstrap-authentication", "true",
                "expiration", expiration));
        ObjectNode encoded = secret.putObject("data");
        data.forEach((name, value) ->
                encoded.put(name, Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8))));
        return secret;
    }

    @Test
    void membersAreListedAsEtcdJsonAndANewOneCanJoin() throws IOException {
        JsonNode info = json(get("/db/info", "server", "for-servers"));
        assertThat(info.path("clusterID").asString()).isEqualTo("00000000000000aa");
        assertThat(info.path("members").path(0).path("ID").toString()).isEqualTo("18446744073709551615");

        byte[] request = """
                {"node": "h2", "ID": "ab", "name": "h2-00000001", "peerURLs": ["https://h2:2380"]}""".getBytes(StandardCharsets.UTF_8);
        assertThat(call("POST", "/db/join", headers("server", "for-servers"), request)
                        .status())
                .isEqualTo(200);
        assertThat(joined)
                .containsExactly(
                        new StoreMembers.StoreMember("ab", "h2-00000001", List.of("https://h2:2380"), List.of(), true));
        byte[] taken = "{\"node\": \"taken\", \"ID\": \"ab\"}".getBytes(StandardCharsets.UTF_8);
        assertThat(call("POST", "/db/join", headers("server", "for-servers"), taken))
                .extracting(Answer::status)
                .isEqualTo(409);
    }

    private Answer post(String path, String node, String password, byte[] request) throws IOException {
        Headers headers = headers("node", "for-agents")
                .set("k3s-Node-Name", node)
                .set("k3s-Node-Password", password)
                .set("k3s-Node-IP", "10.0.0.9");
        return call("POST", path, headers, request);
    }

    private static JsonNode json(Answer answer) {
        return JsonMapper.shared().readTree(answer.body());
    }
}
