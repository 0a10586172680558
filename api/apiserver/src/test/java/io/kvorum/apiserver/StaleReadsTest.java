package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apiserver.RunningServer.Answer;
import io.kvorum.apiserver.RunningServer.Client;
import io.kvorum.apiserver.stale.StaleReads;
import io.kvorum.store.testing.FaultyLog;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which callers get stale or incomplete responses, and that the others get upstream's errors. */
@Timeout(60)
class StaleReadsTest {
    private static final String WEB = "/api/v1/namespaces/web/";
    private static final String MAPS = WEB + "configmaps";
    private static final String OPTED_IN = "'annotations':{'%s':'true'}".formatted(StaleReads.ANNOTATION);
    private static final String PACKAGED = "'labels':{'app.kubernetes.io/managed-by':'kvorum'}";
    private static final String WATCH_LIST =
            "?watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true";
    private static final FaultyLog log = new FaultyLog();

    @TempDir
    static Path directory;

    @AutoClose
    private static RunningServer server;

    private static Client admin;
    private static Client program;
    private static Client tolerant;

    @BeforeAll
    static void start() throws Exception {
        server = new RunningServer(directory, Map.of(), ApiServerConfig.Limits.STANDARD, log);
        admin = server.admin();
        server.makeWeb();
        create("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", """
                {'metadata':{'name':'all'},'roleRef':{'kind':'ClusterRole','name':'cluster-admin'},
                 'subjects':[{'kind':'Group','name':'system:authenticated'}]}""");
        create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", """
                {'metadata':{'name':'clusters.db.test'},'spec':{'group':'db.test','scope':'Cluster',
                 'names':{'plural':'clusters','kind':'Cluster'},'versions':[{'name':'v1','served':true,'storage':true,
                 'schema':{'openAPIV3Schema':{'type':'object'}}}]}}""");
        create(WEB + "replicationcontrollers", """
                {'metadata':{'name':'a'},'spec':{'template':{'metadata':{'labels':{'app':'a'}},
                 'spec':{'containers':[{'name':'c','image':'i'}]}}}}""");
        create(MAPS, "{'metadata':{'name':'a'}}");
        create(MAPS, "{'metadata':{'name':'b'}}");
        server.createPod("a");
        program = account("web", "program", "'labels':{}");
        tolerant = account("web", "tolerant", OPTED_IN);
        await(program, "/apis/db.test/v1/clusters", 200);
    }

    @AfterEach
    void restoreQuorum() {
        log.findLeader();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                MAPS,
                MAPS + "/a",
                MAPS + "/missing",
                MAPS + "?limit=1",
                MAPS + "?limit=9&kvorumChangedSince=1",
                MAPS + "?watch=true&timeoutSeconds=1",
                MAPS + WATCH_LIST + "&timeoutSeconds=1",
                "/api/v1/watch/namespaces/web/configmaps/a?timeoutSeconds=1",
                WEB + "pods/a/status",
                WEB + "pods/a/log",
                WEB + "replicationcontrollers/a/scale",
                "/apis/db.test/v1/clusters",
                "/apis/db.test/v1/clusters/missing"
            })
    void aServiceAccountCannotReadTheMostRecentState(String path) throws Exception {
        int withQuorum = program.get(path).code();
        assertThat(withQuorum).isIn(200, 204, 404);

        log.loseLeader();

        assertRejected(program.get(path));
        for (Client client : List.of(admin, tolerant)) {
            Answer stale = client.get(path);
            assertThat(stale.code()).isEqualTo(withQuorum);
            assertThat(stale.headers().allValues("Warning"))
                    .singleElement()
                    .asString()
                    .contains("stale read:");
        }
    }

    @Test
    void tablesLaterPagesAndTokenRequestsAreRejected() throws Exception {
        String next = program.get(MAPS + "?limit=1").at("/metadata/continue").asString();

        log.loseLeader();

        assertRejected(program.get(MAPS + "?limit=1&continue=" + next));
        assertRejected(program.get(MAPS + "?limit=1&resourceVersion=0&continue=" + next));
        assertRejected(program.get(WEB + "pods", "Accept", "application/json;as=Table;v=v1;g=meta.k8s.io"));
        assertRejected(program.post(WEB + "serviceaccounts/program/token", "{'spec':{}}"));
        assertThat(admin.post(WEB + "serviceaccounts/program/token", "{'spec':{}}")
                        .code())
                .isEqualTo(201);
    }

    @Test
    void aRequestWithAResourceVersionIsServed() throws Exception {
        String version = program.get(MAPS).at("/metadata/resourceVersion").asString();

        log.loseLeader();

        for (String path : List.of(MAPS, MAPS + "/a", WEB + "replicationcontrollers/a/scale")) {
            assertThat(program.get(path + "?resourceVersion=0").code()).isEqualTo(200);
            assertThat(program.get(path + "?resourceVersion=" + version).code()).isEqualTo(200);
        }
    }

    @Test
    void bothUsersOfAnImpersonationMustTolerateStaleReads() throws Exception {
        log.loseLeader();

        assertRejected(admin.get(MAPS, "Impersonate-User", "system:serviceaccount:web:program"));
        assertRejected(program.get(MAPS, "Impersonate-User", "alice"));
        assertThat(tolerant.get(MAPS, "Impersonate-User", "alice").code()).isEqualTo(200);
    }

    @Test
    void onlyThePackagedAccountsAreRecognized() throws Exception {
        Client traefik = account("kube-system", "traefik", "'labels':{'app.kubernetes.io/managed-by':'Helm'}");
        Client coreDns = account("kube-system", "coredns", "'labels':{}");
        Client tenant = account("web", "traefik", PACKAGED);
        log.loseLeader();
        for (Client client : List.of(traefik, coreDns, tenant)) {
            assertRejected(client.get(MAPS));
        }

        log.findLeader();
        String accounts = "/api/v1/namespaces/kube-system/serviceaccounts/";
        admin.patch(accounts + "traefik", "merge", "{'metadata':{%s}}".formatted(PACKAGED));
        admin.patch(accounts + "coredns", "merge", "{'metadata':{'annotations':{'kvorum.io/coredns-pods':'true'}}}");
        log.loseLeader();

        for (Client client : List.of(traefik, coreDns, server.client("system:node:h1", "system:nodes"))) {
            assertThat(client.get(MAPS).code()).isEqualTo(200);
        }
    }

    @Test
    void noWriteReportsAResultFromStaleData() throws Exception {
        log.loseLeader();

        assertThat(List.of(
                        admin.delete(MAPS + "?labelSelector=none"),
                        admin.post(WEB + "pods/missing/eviction", "{'metadata':{'name':'missing'}}"),
                        admin.delete(MAPS + "/missing"),
                        admin.patch(MAPS + "/a", "merge", "{}"),
                        admin.post(MAPS + "?dryRun=All", "{'metadata':{'name':'new'}}")))
                .extracting(Answer::code)
                .containsOnly(503);
    }

    @Test
    void healthChecksOfAServiceAccountIncludeTheDatastore() throws Exception {
        log.loseLeader();

        for (String path : List.of("/healthz", "/livez")) {
            assertThat(program.get(path).text()).contains("[-]etcd failed");
            assertThat(program.get(path + "?exclude=etcd").code()).isEqualTo(200);
            assertThat(tolerant.get(path).code()).isEqualTo(200);
            assertThat(admin.get(path).code()).isEqualTo(200);
        }
    }

    @Test
    void openWatchesAndProxiesDoNotSuggestAQuorum() throws Exception {
        String version = program.get(MAPS).at("/metadata/resourceVersion").asString();
        String resumed = MAPS + "?watch=true&allowWatchBookmarks=true&timeoutSeconds=1&resourceVersion=" + version;
        assertThat(program.get(resumed).text()).contains("BOOKMARK");
        var body = program.stream(MAPS + WATCH_LIST).body();
        try (var events = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
            assertThat(events.readLine()).contains("ADDED");

            log.loseLeader();

            assertThat(events.lines().toList().getLast()).contains("ERROR", "503", StaleReads.ANNOTATION);
        }
        assertThat(program.get(resumed).text()).isEmpty();
        assertThat(tolerant.get(resumed).text()).contains("BOOKMARK");
        assertRejected(program.get(WEB + "pods/a/proxy/"));
    }

    @Test
    void aServiceAccountGetsNoListThatOmitsAnUnreadableObject() throws Exception {
        server.damage("/registry/secrets/web/broken");

        for (String query : List.of("", "?resourceVersion=0", WATCH_LIST + "&timeoutSeconds=1")) {
            Answer list = program.get(WEB + "secrets" + query);
            assertThat(list.code()).isEqualTo(500);
            assertThat(list.text()).contains("web/broken", StaleReads.ANNOTATION);
            assertThat(tolerant.get(WEB + "secrets" + query).code()).isEqualTo(200);
        }
        assertThat(program.get("/api/v1/namespaces/default/secrets").code()).isEqualTo(200);
    }

    private static void assertRejected(Answer answer) {
        assertThat(answer.code()).as(answer.text()).isEqualTo(503);
        assertThat(answer.text()).contains("no quorum since", StaleReads.ANNOTATION);
        assertThat(answer.headers().firstValue("Retry-After"))
                .as("a delay of the fencing")
                .isEmpty();
    }

    private static Client account(String namespace, String name, String metadata) throws Exception {
        String accounts = "/api/v1/namespaces/%s/serviceaccounts".formatted(namespace);
        create(accounts, "{'metadata':{'name':'%s',%s}}".formatted(name, metadata));
        return server.withToken(create(accounts + "/" + name + "/token", "{'spec':{}}")
                .at("/status/token")
                .asString());
    }

    private static Answer create(String path, String body) throws Exception {
        Answer created = admin.post(path, body);
        assertThat(created.code()).as(created.text()).isEqualTo(201);
        return created;
    }

    private static void await(Client client, String path, int code) throws Exception {
        long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        while (client.get(path).code() != code) {
            assertThat(System.nanoTime())
                    .as("status %d for %s in time", code, path)
                    .isLessThan(deadline);
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
    }
}
