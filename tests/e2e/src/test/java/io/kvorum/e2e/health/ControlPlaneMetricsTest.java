package io.kvorum.e2e.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import io.kvorum.e2e.fixture.Shell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The controller manager's and the scheduler's endpoints on two servers. h1 has the default listeners. On h2, the controller manager's
 * listens on all addresses, and the scheduler's port is in use by the API server.
 */
@Tag("ha")
class ControlPlaneMetricsTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String TLS = "/var/lib/rancher/k3s/server/tls/";
    private static final String CONTROLLER_MANAGER = "https://127.0.0.1:10257";
    private static final String SCHEDULER = "https://127.0.0.1:10259";
    private static final String LEADING = "leader_election_master_status{name=\"kube-scheduler\"} 1";
    private static final String STANDING_BY = "leader_election_master_status{name=\"kube-scheduler\"} 0";

    @RegisterExtension
    private static final Lab lab = new Lab("health", "10.94.1", 2);

    private static final ServerCluster cluster = new ServerCluster(lab);

    @BeforeAll
    static void start() {
        cluster.begin("h1");
        cluster.awaitReady("h1");
        cluster.start(
                "h2",
                List.of(
                        "--server=https://" + lab.address("h1") + ":6443",
                        "--token=" + cluster.token("h1"),
                        "--kube-controller-manager-arg=bind-address=0.0.0.0",
                        "--kube-scheduler-arg=secure-port=6443"));
        cluster.awaitReady("h2");
    }

    @Test
    void onlyTheHealthPathsAreOpen() {
        for (String listener : List.of(CONTROLLER_MANAGER, SCHEDULER)) {
            assertThat(curl("h1", listener + "/healthz").expectSuccess()).isEqualTo("ok");
            assertThat(status(listener + "/metrics")).isEqualTo("401");
            assertThat(status(listener + "/metrics/slis")).isEqualTo("401");
            assertThat(status(listener + "/api/v1/pods")).isEqualTo("404");
        }
    }

    @Test
    void tokenNeedsPermissionToGetTheMetrics() {
        cluster.kubectl("h1", "create", "serviceaccount", "scraper");
        String header = "Authorization: Bearer "
                + cluster.kubectl("h1", "create", "token", "scraper").strip();
        assertThat(status(SCHEDULER + "/metrics", "-H", header)).isEqualTo("403");

        cluster.kubectl(
                "h1",
                "create",
                "clusterrolebinding",
                "scraper",
                "--clusterrole=system:monitoring",
                "--serviceaccount=default:scraper");

        Await.until(
                "access",
                LIMIT,
                () -> status(SCHEDULER + "/metrics", "-H", header).equals("200"));
        assertThat(curl("h1", SCHEDULER + "/metrics/slis", "-H", header).expectSuccess())
                .contains("kubernetes_healthcheck");
    }

    @Test
    void listenerIsOnLoopbackUnlessBindAddressIsSet() {
        assertThat(curl("h2", "https://" + lab.address("h1") + ":10257/healthz").exitCode())
                .isNotZero();
        assertThat(curl("h1", "https://" + lab.address("h2") + ":10257/healthz").expectSuccess())
                .isEqualTo("ok");
    }

    @Test
    void portInUseIsLogged() {
        assertThat(lab.log("h2", "kvorum")).contains("failed to open a metrics listener");
    }

    @Test
    void metricsFollowTheLeader() {
        moveLeadershipTo("h1");
        cluster.kubectl("h1", "create", "deployment", "web", "--image=example.invalid/web");
        Await.until(
                "a scheduled pod",
                LIMIT,
                () -> metrics("h1")
                        .lines()
                        .anyMatch(line -> line.matches("scheduler_pod_scheduling_attempts_count [1-9].*")));
        assertThat(metrics("h1"))
                .contains(
                        "workqueue_adds_total{name=\"deployment\"}",
                        "workqueue_depth{name=\"endpoint_slice\"}",
                        "rest_client_requests_total{code=\"201\",host=\"in-process\",method=\"POST\"}",
                        "scheduler_pending_pods{queue=\"active\"}");

        moveLeadershipTo("h2");
        Await.until("the end of h1's term", LIMIT, () -> metrics("h1").contains(STANDING_BY));
        assertThat(metrics("h1"))
                .contains("workqueue_adds_total{name=\"deployment\"}")
                .doesNotContain("workqueue_depth{name=\"deployment\"}");

        moveLeadershipTo("h1");
        Await.until("h1's queues", LIMIT, () -> metrics("h1").contains("workqueue_depth{name=\"deployment\"}"));
    }

    private static void moveLeadershipTo(String host) {
        String leader = cluster.leader(List.of("h1", "h2"));
        if (!leader.equals(host)) {
            String member = cluster.etcdctl(host, "endpoint", "status").split(", ", -1)[1];
            cluster.etcdctl(leader, "move-leader", member);
        }
        Await.until("controllers on " + host, LIMIT, () -> metrics(host).contains(LEADING), () -> cluster.log(host));
    }

    private static String metrics(String host) {
        return curl(
                        host,
                        CONTROLLER_MANAGER + "/metrics",
                        "--cert",
                        TLS + "client-admin.crt",
                        "--key",
                        TLS + "client-admin.key")
                .expectSuccess();
    }

    private static String status(String url, String... options) {
        List<String> all = new ArrayList<>(List.of("-o", "/dev/null", "-w", "%{http_code}"));
        all.addAll(List.of(options));
        return curl("h1", url, all.toArray(String[]::new)).expectSuccess();
    }

    private static Shell.Outcome curl(String host, String url, String... options) {
        List<String> command =
                new ArrayList<>(List.of("curl", "-sS", "--noproxy", "*", "--cacert", TLS + "server-ca.crt", url));
        command.addAll(List.of(options));
        return lab.exec(host, LIMIT, command);
    }
}
