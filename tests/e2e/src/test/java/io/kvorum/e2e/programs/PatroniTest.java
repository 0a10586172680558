package io.kvorum.e2e.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Kills the leader of two Patroni members, so that the other one must notice that the leader's lock has expired. */
final class PatroniTest extends ProgramFixture {
    private static final String ETCD_TLS = "/var/lib/rancher/k3s/server/tls/etcd";

    @Test
    void failsOverWithEndpoints() throws IOException {
        startWithImage("patroni");

        failOver(
                "kubernetes: {namespace: default, labels: {app: patroni}, use_endpoints: true, ports: [{port: 5432}]}");

        await("the rows through the Service", () -> sql("second", "db", "SELECT count(*) FROM orders"), "2"::equals);
    }

    @Test
    void failsOverWithTheJsonGatewayOfEtcd() throws IOException {
        startWithImage("patroni", "--cluster-init");
        Path tls = lab.path("h1", ETCD_TLS);
        server.kubectl(
                "create",
                "secret",
                "generic",
                "etcd",
                "--from-file=" + tls.resolve("server-ca.crt"),
                "--from-file=" + tls.resolve("client.crt"),
                "--from-file=" + tls.resolve("client.key"));

        failOver(
                "etcd3: {host: '%s:2379', protocol: https, cacert: /etcd/server-ca.crt, cert: /etcd/client.crt, key: /etcd/client.key}"
                        .formatted(lab.address("h1")));

        List<String> leader = Distribution.command(
                "etcdctl",
                "get",
                "/service/db/leader",
                "--print-value-only",
                "--endpoints=https://127.0.0.1:2379",
                "--cacert=" + ETCD_TLS + "/server-ca.crt",
                "--cert=" + ETCD_TLS + "/client.crt",
                "--key=" + ETCD_TLS + "/client.key");
        assertThat(lab.exec("h1", LIMIT, leader).expectSuccess()).isEqualToIgnoringNewLines("second");
    }

    /** @param store the line of Patroni's configuration that selects its store */
    private void failOver(String store) throws IOException {
        server.apply(manifest("patroni.yaml").replace("STORE", store));
        startMember("first", "primary");
        startMember("second", "synchronous");
        sql("first", "localhost", "CREATE TABLE orders AS SELECT 'before' AS name")
                .expectSuccess();

        String container =
                server.kubectl("get", "pod/first", "-o", "jsonpath={.status.containerStatuses[0].containerID}");
        lab.exec(
                        "h1",
                        LIMIT,
                        Distribution.command("crictl", "stop", "--timeout=0", container.replace("containerd://", "")))
                .expectSuccess();
        // A graceful shutdown would have released the lock.
        awaitField("pod/first", "{.status.containerStatuses[0].state.terminated.exitCode}", "137");

        awaitRole("second", "primary");
        await(
                "a write on the new leader",
                () -> sql("second", "localhost", "INSERT INTO orders VALUES ('after')"),
                _ -> true);
        assertThat(sql("second", "localhost", "SELECT name FROM orders")
                        .expectSuccess()
                        .lines())
                .containsExactlyInAnyOrder("before", "after");
    }

    private void startMember(String name, String role) throws IOException {
        server.apply(manifest("patroni-member.yaml").replace("MEMBER", name));
        awaitRole(name, role);
    }

    /** @param role a health check of Patroni's REST API */
    private void awaitRole(String member, String role) {
        await(member + " as " + role, () -> exec(member, "wget", "-qO-", "http://127.0.0.1:8008/" + role), _ -> true);
    }

    private Shell.Outcome sql(String pod, String host, String statement) {
        return exec(pod, "psql", "host=%s user=postgres connect_timeout=5".formatted(host), "-Atc", statement);
    }
}
