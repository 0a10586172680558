package io.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.certificates.revocation.NodeNames;
import io.kvorum.certificates.revocation.RevocationClient;
import io.kvorum.files.Directories;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.HttpsServer;
import io.kvorum.http.Tls;
import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.membership.node.JoinRejected;
import io.kvorum.membership.node.JoiningNode;
import io.kvorum.membership.node.NodeBootstrap;
import io.kvorum.membership.node.NodeCertificateRenewal;
import io.kvorum.membership.node.NodeCredentials;
import io.kvorum.membership.node.NodePassword;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.host.FreePorts;
import io.kvorum.mvcc.Operation;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.NodeRecord;
import io.kvorum.pki.LeafProfile;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.Trust;
import io.kvorum.pki.revocation.NodeBinding;
import io.kvorum.server.store.LiveSiteCheck;
import io.kvorum.store.Consistency;
import io.kvorum.supervisor.NodePasswords;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Revokes agents that have joined a real supervisor and API server. Each test uses its own node names. */
class NodeRevocationTest {
    private static final String DEFAULT = "/api/v1/namespaces/default/";
    private static final String SERVICES = "/api/v1/services";

    @TempDir
    private static Path directory;

    private static RevocationServer server;

    @TempDir
    private Path hosts;

    @AutoClose
    private final ShutdownStack parts = new ShutdownStack();

    private final RevocationClient admin = new RevocationClient(directory, server.url);

    @BeforeAll
    static void start() throws Exception {
        server = new RevocationServer(directory);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void allCredentialsOfTheNodeStayInvalidAfterItsNameIsReusedAndTheServerRestarts() throws Exception {
        NodeCredentials stolen = join("a");
        List<Client> revoked = new ArrayList<>(clients(stolen));
        revoked.add(client(unbound("system:node:a", "system:nodes")));
        revoked.add(podOn("a"));
        List<Client> valid = new ArrayList<>(clients(join("a2")));
        valid.add(podOn("a2"));
        assertStatus(revoked, 200);

        admin.revoke("a", false);

        assertStatus(revoked, 401);
        assertStatus(valid, 200);
        assertThat(client(stolen.kubelet()).status("/v1-k3s/client-kube-proxy.crt"))
                .isEqualTo(401);
        assertThat(server.cluster.find("/api/v1/nodes/a")).isEmpty();
        assertThatThrownBy(() -> join("a")).isInstanceOf(JoinRejected.class).hasMessageContaining("k3s node allow a");

        admin.allow("a");
        valid.addAll(clients(join("a")));
        admin.allow("a");
        server.close();
        start();

        assertStatus(revoked, 401);
        assertStatus(valid, 200);
    }

    @Test
    void revocationsOutlastARestoreOfTheDatastore() throws Exception {
        List<Client> revoked = new ArrayList<>(clients(join("r1")));
        revoked.addAll(clients(join("r2")));
        revoked.addAll(List.of(podOn("r1"), podOn("r2")));
        Path etcd = directory.resolve("db/etcd");
        server.close();
        assertThat(new ProcessBuilder(
                                "cp",
                                "-a",
                                etcd.toString(),
                                hosts.resolve("etcd").toString())
                        .start()
                        .waitFor())
                .isZero();
        start();
        var before = new RevocationClient(directory, server.url);
        before.revoke("r1", false);
        before.revoke("r2", false);
        before.allow("r2");
        List<Client> replacement = clients(join("r2"));

        server.close();
        Directories.delete(etcd);
        Files.move(hosts.resolve("etcd"), etcd);
        start();

        assertStatus(revoked, 401);
        assertStatus(replacement, 200);
        var all = new Operation.Range(KeyRange.prefix(Key.of("/kvorum/revoked-nodes/r")));
        await(() -> server.store.range(all, Consistency.LINEARIZABLE).answer().items().stream()
                        .filter(item -> !item.value().utf8().contains("isPending"))
                        .count()
                == 2);
        assertThat(server.cluster.find("/api/v1/nodes/r1")).isEmpty();
        assertThat(new NodePasswords(server.cluster).hash("r2")).isEmpty();

        server.close();
        NodeRecord.inServer(directory, NodeFile.REVOKED_NODES).delete();
        start();

        assertStatus(revoked, 401);
        assertStatus(replacement, 200);
        new RevocationClient(directory, server.url).allow("r1");
        assertStatus(clients(join("r1")), 200);
    }

    @Test
    void revokedServingCertificateCannotRespondForTheReplacement() throws Exception {
        NodeCredentials stolen = join("k");
        admin.revoke("k", false);
        admin.allow("k");
        NodeCredentials replacement = join("k");

        assertThat(proxyStatus("k", replacement)).isEqualTo(200);
        assertThat(proxyStatus("k", stolen)).isGreaterThanOrEqualTo(500);
    }

    @Test
    void secondRevocationInvalidatesTheReplacement() throws Exception {
        admin.revoke("b", true);
        admin.allow("b");
        List<Client> replacement = clients(join("b"));

        admin.revoke("b", false);
        admin.allow("b");

        assertStatus(replacement, 401);
    }

    @Test
    void onlyTheWatchesOfTheNodeAreClosed() throws Exception {
        NodeCredentials stolen = join("c");
        Client pod = podOn("c");
        grant("c", "{'verbs':['list','watch'],'apiGroups':[''],'resources':['services']}");
        await(() -> pod.status(SERVICES) == 200);
        List<InputStream> watches = Stream.of(client(stolen.kubelet()), client(stolen.kubeProxy()), pod)
                .map(Client::watch)
                .toList();
        var other = new BufferedReader(
                new InputStreamReader(client(join("c2").kubeProxy()).watch(), StandardCharsets.UTF_8));

        admin.revoke("c", false);

        watches.forEach(watch -> assertThatThrownBy(watch::readAllBytes).isInstanceOf(IOException.class));
        create(DEFAULT + "services", "{'metadata':{'name':'later'},'spec':{'ports':[{'port':80}]}}");
        assertThat(other.lines().anyMatch(line -> line.contains("later"))).isTrue();
    }

    @Test
    void reportNamesTheSecretsAndTheJoinTokenAlsoWhenRepeated() throws Exception {
        Client kubelet = client(join("d").kubelet());
        Client pod = podOn("d");
        for (String secret : List.of("d", "by-role", "unrelated")) {
            create(DEFAULT + "secrets", "{'metadata':{'name':'" + secret + "'}}");
        }
        grant("d", "{'verbs':['get'],'apiGroups':[''],'resources':['secrets'],'resourceNames':['by-role']}");
        await(() -> kubelet.status(DEFAULT + "secrets/d") == 200 && pod.status(DEFAULT + "secrets/by-role") == 200);
        server.cluster.patch(DEFAULT + "pods/d", json("{'metadata':{'finalizers':null}}"));

        RevocationClient.Result result = admin.revoke("d", false);

        assertThat(result.secrets())
                .isEqualTo(Map.of("default/d", "system:node:d", "default/by-role", "system:serviceaccount:default:d"));
        assertThat(result.joinToken()).isEqualTo("agent");
        assertThat(server.cluster.find(DEFAULT + "pods/d")).isEmpty();
        assertThat(admin.revoke("d", false)).isEqualTo(result);
    }

    @Test
    void unboundSharedCertificatesWorkOnlyFromTheAddressOfAnAgentThatNeedsThem() throws Exception {
        Client stolenProxy = client(unbound("system:kube-proxy"), "127.0.0.2");
        Client otherProxy = client(unbound("system:kube-proxy"), "127.0.0.3");
        assertStatus(
                List.of(
                        client(unbound("system:node:e", "system:nodes"), "127.0.0.2"),
                        client(unbound("system:node:e2", "system:nodes"), "127.0.0.3"),
                        stolenProxy),
                200);
        InputStream watch = stolenProxy.watch();

        assertThat(admin.revoke("e", true).unboundAgents()).isEqualTo(Map.of("127.0.0.3", "e2"));

        assertThatThrownBy(watch::readAllBytes).isInstanceOf(IOException.class);
        assertStatus(List.of(stolenProxy), 401);
        assertStatus(List.of(otherProxy), 200);

        assertStatus(clients(join("e2")), 200);
        assertStatus(List.of(otherProxy), 401);
    }

    @Test
    void upgradedAgentReplacesItsUnboundCertificates() throws Exception {
        NodeBootstrap bootstrap = bootstrap("f");
        NodeCredentials credentials = bootstrap.credentials();
        credentials.kubelet().replace(unbound("system:node:f", "system:nodes").identity());
        credentials.kubeProxy().replace(unbound("system:kube-proxy").identity());

        parts.started("renewal", new NodeCertificateRenewal(bootstrap, credentials))
                .start();

        await(() ->
                NodeBinding.of(credentials.kubelet().identity().certificate()).isPresent());
        assertThat(NodeBinding.of(credentials.kubeProxy().identity().certificate()))
                .contains(new NodeBinding("f", ""));
        assertStatus(clients(credentials), 200);
    }

    @Test
    void malformedRecordBlocksItsNodeAndTheCommandCompletesIt() throws Exception {
        Client kubelet = client(join("g").kubelet());

        server.store.txn(new Operation.Txn(
                List.of(), List.of(new Operation.Put(Key.of("/kvorum/revoked-nodes/g"), Bytes.utf8("{"))), List.of()));

        await(() -> kubelet.status("/api") == 401);
        admin.revoke("g", false);
        assertThat(server.cluster.find("/api/v1/nodes/g")).isEmpty();
    }

    @Test
    void serverInheritsNothingFromAnAgentThatTookItsNameFirst() throws Exception {
        List<Client> agent = new ArrayList<>(clients(join("h")));
        agent.add(podOn("h"));
        NodeNames names = server.revocations.names();

        names.claim("h", () -> "of the server");

        assertStatus(agent, 401);
        assertThat(server.cluster.find("/api/v1/nodes/h")).isEmpty();
        assertThat(names.isOfServer("h")).isTrue();
        assertStatus(List.of(serversKubelet("h")), 200);
    }

    @Test
    void serverUsesARevokedNameWithoutBeingTakenForAnOldAgent() throws Exception {
        admin.revoke("l", true);

        server.revocations.names().claim("l", () -> "of the server");

        assertStatus(List.of(serversKubelet("l")), 200);
        assertThat(admin.revoke("l2", true).unboundAgents()).doesNotContainValue("l");
    }

    @Test
    void promotedAgentKeepsItsNodeAndAReinstalledServerContinuesIt() throws Exception {
        NodeNames names = server.revocations.names();
        Path host = Files.createTempDirectory(hosts, "m");
        Client agent = client(bootstrap("m", host, host).credentials().kubelet());
        create("/api/v1/nodes", "{'metadata':{'name':'m'}}");

        String password = NodePassword.ensure(host.resolve("password"));

        names.claim("m", () -> password);
        names.register("m", password);

        assertStatus(List.of(agent), 200);
        assertThat(server.cluster.find("/api/v1/nodes/m")).isPresent();

        server.cluster.patch(
                "/api/v1/nodes/m", json("{'metadata':{'labels':{'node-role.kubernetes.io/etcd':'true'}}}"));
        names.claim("m", () -> "of the next server");
        names.register("m", "of the next server");

        assertThat(server.cluster.find("/api/v1/nodes/m")).isPresent();
        assertStatus(List.of(serversKubelet("m")), 200);
    }

    @Test
    void nextHolderOfADeletedNodesNameInheritsNothingButTheSameHostKeepsAll() throws Exception {
        Path first = Files.createTempDirectory(hosts, "n");
        List<Client> former =
                new ArrayList<>(clients(bootstrap("n", first, first).credentials()));
        former.add(podOn("n"));
        var passwords = new NodePasswords(server.cluster);

        passwords.delete("n");
        former.addAll(clients(bootstrap("n", Files.createTempDirectory(hosts, "reinstalled"), first)
                .credentials()));

        assertStatus(former, 200);
        assertThat(server.revoked.holder("n")).isEqualTo("n");

        passwords.delete("n");
        List<Client> next = clients(join("n"));

        assertStatus(former, 401);
        assertStatus(next, 200);
        assertThat(server.revoked.holder("n")).isNotEqualTo("n");
    }

    @Test
    void nameThatAnEarlierReleaseHasReleasedIsRecognizedByItsVolumes() throws Exception {
        create("/api/v1/persistentvolumes", """
                {'metadata':{'name':'o','annotations':{'local.path.provisioner/selected-node':'o'}},
                 'spec':{'accessModes':['ReadWriteOnce'],'capacity':{'storage':'1Mi'},'hostPath':{'path':'/o'}}}""");

        join("o");

        assertThat(server.revoked.holder("o")).isNotEqualTo("o");
    }

    @Test
    void agentHoldsItsNameAgainWhenItStartsAfterItsNodeWasDeleted() throws Exception {
        NodeBootstrap bootstrap = bootstrap("p");
        NodeCredentials credentials = bootstrap.credentials();
        new NodePasswords(server.cluster).delete("p");

        parts.started("renewal", new NodeCertificateRenewal(bootstrap, credentials))
                .start();

        Client administrator = client(new ReloadableKeyManager(server.certificates.admin()));
        await(() -> administrator.status("/api/v1/namespaces/kube-system/secrets/p.node-password.k3s") == 200);
        assertThatThrownBy(() -> join("p")).hasMessageContaining("another host has joined as p");
    }

    @Test
    void memberHoldsItsNameWithoutANode() {
        assertThatThrownBy(() -> join("server")).isInstanceOf(JoinRejected.class);
    }

    @Test
    void firstStartIsRefusedBesideAServerAtTheVirtualIp() {
        List<String> virtualIp = List.of(server.url.getHost());

        assertThatThrownBy(() -> LiveSiteCheck.rejectSecondCluster(virtualIp, server.url.getPort()))
                .hasMessageContaining("--server " + server.url);
        LiveSiteCheck.rejectSecondCluster(virtualIp, FreePorts.port());
    }

    private Client serversKubelet(String node) {
        return client(new ReloadableKeyManager(
                server.certificates.kubelet(server.revocations.names().binding(node), hosts)));
    }

    @Test
    void unknownNamesAndServersAreRejectedButADeletedNodeIsNot() throws Exception {
        create("/api/v1/nodes", "{'metadata':{'name':'i','labels':{'node-role.kubernetes.io/control-plane':'true'}}}");
        create(DEFAULT + "events", "{'metadata':{'name':'deleted'},'involvedObject':{'kind':'Node','name':'deleted'}}");

        assertThatThrownBy(() -> admin.revoke("typo", false)).hasMessageContaining("node typo not found");
        assertThatThrownBy(() -> admin.revoke("../pods", true)).hasMessageContaining("not a valid node name");
        assertThatThrownBy(() -> admin.revoke("i", true)).hasMessageContaining("i is a server");
        assertThatThrownBy(() -> admin.allow("typo")).hasMessageContaining("is not revoked");
        assertThat(admin.revoke("deleted", false).joinToken()).isEmpty();
    }

    @Test
    void nodesAndJoinTokensCannotChangeRevocations() throws Exception {
        var withToken = new Client(client(null).http(), new ServerToken(null, "server", "for-servers").authorization());
        for (Client client : List.of(client(join("j").kubelet()), withToken)) {
            for (String action : List.of("revoke", "allow")) {
                assertThat(client.send(
                                        "POST",
                                        "/v1-k3s/node/" + action + "?name=j",
                                        HttpResponse.BodyHandlers.discarding())
                                .statusCode())
                        .isEqualTo(403);
            }
        }
    }

    /** Serves the Node's kubelet port with these credentials, and requests it through the API server. */
    private int proxyStatus(String node, NodeCredentials host) throws IOException {
        var kubelet = new HttpsServer(
                HttpConfig.listeningOn(new InetSocketAddress("127.0.0.1", 0)),
                new Tls(host.kubeletServing(), Trust.in(host.clientAuthorities()), Tls.ClientCertificates.WANTED),
                exchange -> exchange.respond(200, "text/plain", new byte[0]));
        parts.started("kubelet", kubelet).start();
        String status = """
                {'status':{'addresses':[{'type':'InternalIP','address':'127.0.0.1'}],
                 'daemonEndpoints':{'kubeletEndpoint':{'Port':%d}}}}""".formatted(kubelet.addresses().getFirst().getPort());
        server.cluster.patch("/api/v1/nodes/" + node + "/status", json(status));
        return client(new ReloadableKeyManager(server.certificates.admin()))
                .status("/api/v1/nodes/" + node + "/proxy/healthz");
    }

    private NodeBootstrap bootstrap(String name) throws IOException {
        Path host = Files.createTempDirectory(hosts, name);
        return bootstrap(name, host, host);
    }

    private NodeBootstrap bootstrap(String name, Path host, Path ofPassword) {
        return new NodeBootstrap(
                new JoiningNode(name, List.of("192.0.2.1"), server.url, host, ofPassword.resolve("password")),
                new ServerToken(null, "node", "for-agents"),
                server.certificates.serverAuthorities(),
                server.url,
                InstantSource.system(),
                new CountDownLatch(1));
    }

    private NodeCredentials join(String name) throws Exception {
        NodeCredentials credentials = bootstrap(name).credentials();
        create("/api/v1/nodes", "{'metadata':{'name':'" + name + "','finalizers':['example.com/keep']}}");
        return credentials;
    }

    /** Returns a certificate like those from an earlier release or a CertificateSigningRequest. */
    private static ReloadableKeyManager unbound(String user, String... groups) {
        return new ReloadableKeyManager(server.certificates.clientCa().issue(LeafProfile.client(user, groups)));
    }

    /** Creates a pod with a finalizer, and returns a client with its token. The pod, its account and its Secret have the node's name. */
    private Client podOn(String node) throws IOException {
        create(DEFAULT + "serviceaccounts", "{'metadata':{'name':'" + node + "'}}");
        create(DEFAULT + "pods", """
                {'metadata':{'name':'%1$s','finalizers':['example.com/keep']},'spec':{'nodeName':'%1$s','serviceAccountName':'%1$s',
                 'imagePullSecrets':[{'name':'%1$s'}],'containers':[{'name':'c','image':'i'}]}}""".formatted(node));
        JsonNode request = json("{'spec':{'boundObjectRef':{'apiVersion':'v1','kind':'Pod','name':'" + node + "'}}}");
        var api = new ServerClient(
                server.url,
                Trust.clientContext(
                        server.certificates.serverAuthorities(),
                        new ReloadableKeyManager(server.certificates.admin())));
        JsonNode response = api.send(ServerRequest.post(DEFAULT + "serviceaccounts/" + node + "/token", request)
                        .within(Duration.ofMinutes(1)))
                .read(JsonNode.class);
        return new Client(
                client(null).http(), "Bearer " + response.at("/status/token").asString());
    }

    private static void grant(String account, String rule) throws IOException {
        String rbac = "/apis/rbac.authorization.k8s.io/v1/";
        create(rbac + "clusterroles", "{'metadata':{'name':'%s'},'rules':[%s]}".formatted(account, rule));
        create(rbac + "clusterrolebindings", """
                {'metadata':{'name':'%1$s'},'roleRef':{'kind':'ClusterRole','name':'%1$s'},
                 'subjects':[{'kind':'ServiceAccount','namespace':'default','name':'%1$s'}]}""".formatted(account));
    }

    private static void create(String collection, String object) throws IOException {
        assertThat(server.cluster.create(collection, json(object))).isTrue();
    }

    private static ObjectNode json(String text) {
        return (ObjectNode) JsonMapper.shared().readTree(text.replace("'", "\""));
    }

    private List<Client> clients(NodeCredentials node) {
        return List.of(client(node.kubelet()), client(node.kubeProxy()), client(node.controller()));
    }

    private Client client(@Nullable KeyManager identity) {
        return client(identity, "127.0.0.1");
    }

    private Client client(@Nullable KeyManager identity, String source) {
        HttpClient http = HttpClient.newBuilder()
                .localAddress(InetAddress.ofLiteral(source))
                .sslContext(Trust.clientContext(server.certificates.serverAuthorities(), identity))
                .build();
        parts.started("client", http::shutdownNow);
        return new Client(http, "");
    }

    private record Client(HttpClient http, String authorization) {
        int status(String path) {
            return send("GET", path, HttpResponse.BodyHandlers.discarding()).statusCode();
        }

        InputStream watch() {
            var response = send("GET", SERVICES + "?watch=true", HttpResponse.BodyHandlers.ofInputStream());
            assertThat(response.statusCode()).isEqualTo(200);
            return response.body();
        }

        /** Retries, because the server may have closed the pooled connection. */
        <T> HttpResponse<T> send(String method, String path, HttpResponse.BodyHandler<T> body) {
            var request = HttpRequest.newBuilder(server.url.resolve(path))
                    .method(method, HttpRequest.BodyPublishers.noBody());
            if (!authorization.isEmpty()) {
                request.header("Authorization", authorization);
            }
            for (int attempt = 1; ; attempt++) {
                try {
                    return http.send(request.build(), body);
                } catch (IOException | InterruptedException e) {
                    if (attempt == 20 || e instanceof InterruptedException) {
                        throw new AssertionError(e);
                    }
                }
            }
        }
    }

    private static void assertStatus(List<Client> clients, int status) {
        assertThat(clients.stream().map(client -> client.status("/api"))).containsOnly(status);
    }

    private static void await(BooleanSupplier condition) {
        long end = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).isLessThan(end);
            LockSupport.parkNanos(10_000_000);
        }
    }
}
