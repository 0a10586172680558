package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apiserver.memory.Heap;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.DoublePredicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a client is served while others hold all that they can get. The request timeout is too long to free anything. */
@Timeout(120)
@Tag("slow")
class ClientSharesTest {
    private static final String ACCOUNTS = "system:serviceaccounts";
    private static final String SMALL = "/api/v1/namespaces/default/configmaps";
    private static final String LARGE = "/api/v1/namespaces/kube-public/configmaps";
    private static final String SEATS = "apiserver_flowcontrol_current_executing_requests.*workload-low";
    private static final int REQUEST_MEMORY_BYTES = 6_000_000;

    @TempDir
    static Path directory;

    @AutoClose
    private static RunningServer server;

    private record SmallHeap(long limitBytes, long usedBytes) implements Heap {
        @Override
        public void collect() {}
    }

    @BeforeAll
    static void startServer() throws Exception {
        server = start(directory, Duration.ofHours(1));
    }

    @Test
    void silentConnectionsDoNotBlockAClientAtTheSameAddress() throws Exception {
        List<Socket> silent = new ArrayList<>();
        try {
            for (int i = 0; i < 4100; i++) {
                silent.add(new Socket());
                silent.getLast().connect(new InetSocketAddress("127.0.0.1", server.port()), 20_000);
            }

            assertThat(bystander().get(SMALL + "/c0").code()).isEqualTo(200);
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    @Test
    void stalledWatchesOfOneNamespaceDoNotBlockAnother() throws Exception {
        try (var first = stalled(server, "shop:a");
                var second = stalled(server, "shop:b")) {
            first.get(SMALL + "?watch=1", 300);
            second.get(SMALL + "?watch=1", 300);
            awaitMetric(
                    server, "apiserver_flowcontrol_current_(executing|inqueue)_requests.*workload-low", n -> n >= 550);

            assertThat(bystander().get(SMALL).code()).isEqualTo(200);
        }
        awaitMetric(server, SEATS, n -> n == 0);
    }

    @Test
    void twoStalledClientsDoNotKeepTheMemoryForLargeRequests() throws Exception {
        create(server, LARGE, "large", 900_000);
        create(server, LARGE, "medium", 200_000);
        try (var first = stalled(server, "one:a");
                var second = stalled(server, "two:a")) {
            first.get(LARGE + "/large", 1);
            second.get(LARGE + "?watch=1&fieldSelector=metadata.name=large", 1);
            awaitMetric(server, "kvorum_memory_requests_bytes", n -> n == REQUEST_MEMORY_BYTES);

            assertThat(bystander().get(LARGE + "/medium").code()).isEqualTo(200);
        }
        awaitMetric(server, "kvorum_memory_requests_bytes", n -> n == 0);
    }

    @Test
    void stalledWatchLosesItsSeatAtTheDeadline(@TempDir Path other) throws Exception {
        try (var impatient = start(other, Duration.ofSeconds(12));
                var client = stalled(impatient, "shop:a")) {
            client.get(SMALL + "?watch=1", 1);
            client.awaitHeaders();

            awaitMetric(impatient, SEATS, n -> n == 0);
        }
    }

    private static RunningServer start(Path data, Duration requestTimeout) throws Exception {
        var heap = new SmallHeap(12L * REQUEST_MEMORY_BYTES, 0);
        var started = new RunningServer(data, Map.of(), new ApiServerConfig.Limits(400, 200, requestTimeout, heap));
        started.admin().post("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", """
                {'apiVersion':'rbac.authorization.k8s.io/v1','kind':'ClusterRoleBinding','metadata':{'name':'accounts'},
                 'roleRef':{'kind':'ClusterRole','name':'cluster-admin'},'subjects':[{'kind':'Group','name':'%s'}]}
                """.formatted(ACCOUNTS));
        for (int i = 0; i < 12; i++) {
            create(started, SMALL, "c" + i, 30_000);
        }
        return started;
    }

    private static void create(RunningServer target, String path, String name, int bytes) throws Exception {
        String body = "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'%s'},'data':{'a':'%s'}}"
                .formatted(name, "x".repeat(bytes));
        assertThat(target.admin().post(path, body).code()).isEqualTo(201);
    }

    private static RunningServer.Client bystander() {
        return server.client("system:serviceaccount:web:app", ACCOUNTS);
    }

    private static StalledClient stalled(RunningServer target, String account) throws IOException {
        return new StalledClient(target.tls("system:serviceaccount:" + account, ACCOUNTS), target.port());
    }

    private static void awaitMetric(RunningServer target, String pattern, DoublePredicate condition) throws Exception {
        RunningServer.Client admin = target.admin();
        double sum;
        do {
            sum = admin.get("/metrics")
                    .text()
                    .lines()
                    .filter(line -> line.matches(pattern + ".*"))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum();
        } while (!condition.test(sum));
    }
}
