package io.kvorum.e2e.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import io.kvorum.e2e.fixture.StepByStep;
import io.kvorum.e2e.fixture.SystemdHosts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the node image with Debian's Docker on a lab host. The steps build on each other. */
@Tag("programs")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class NodeImageTest {
    private static final String IMAGE = "kvorum/k3s:test";
    private static final String KUBECTL = "docker exec server kubectl ";

    @RegisterExtension
    static final StepByStep STEPS = new StepByStep();

    @RegisterExtension
    private static final SystemdHosts hosts = new SystemdHosts("image", "10.77.4", 1).withDhcp("networkd");

    @BeforeAll
    static void loadImage() {
        Path archive = hosts.releases().resolve("node.oci");
        new Shell()
                .run(
                        SystemdHosts.INSTALL,
                        List.of(
                                Lab.repository().resolve("dist/images/node").toString(),
                                hosts.releases().resolve("download/stable/k3s").toString(),
                                "test",
                                archive.toString()))
                .expectSuccess();

        hosts.lab().equip("h1", "docker");
        run("docker load --input %s; docker network create nodes".formatted(archive));
    }

    private static String run(String script) {
        return hosts.root("h1", script);
    }

    private static void await(String command, String text) {
        Await.until(
                text + " from " + command,
                SystemdHosts.INSTALL,
                () -> hosts.tryRoot("h1", command + " 2>&1").out().contains(text),
                () -> hosts.tryRoot(
                                "h1",
                                "set +e; %s; %s get events; for name in server agent; do docker logs -n 30 $name; done"
                                        .formatted(command, KUBECTL))
                        .toString());
    }

    private static void start(String name, String options, String arguments) {
        run(
                "docker run -d --privileged --network nodes --name %1$s --hostname %1$s -e K3S_TOKEN=secret -v %2$s:%2$s:ro %3$s %4$s %5$s"
                        .formatted(name, "/var/lib/rancher/k3s/agent/images", options, IMAGE, arguments));
    }

    @Test
    @Order(1)
    void aContainerWithoutPrivilegesNamesTheMissingFlag() {
        assertThat(hosts.tryRoot("h1", "docker run --rm %s server".formatted(IMAGE))
                        .expectFailure())
                .contains("--privileged");
    }

    @Test
    @Order(1)
    void theShellHasTheFeaturesThatK3dUses() {
        assertThat(run(
                        "docker run --rm --entrypoint sh %s -euc 'trap true SIGTERM; date -Iseconds; xargs </dev/null; echo works'"
                                .formatted(IMAGE)))
                .endsWith("works\n");
    }

    @Test
    @Order(2)
    void aServerStartsAsTestcontainersStartsIt() {
        start(
                "server",
                "--cgroupns host -v /sys/fs/cgroup:/sys/fs/cgroup --tmpfs /run --tmpfs /var/run -p 16443:6443",
                "server --disable=traefik --tls-san=localhost");

        await("docker logs server", "Node controller sync successful");

        run("docker cp server:/etc/rancher/k3s/k3s.yaml /root/");
        assertThat(run("%s --kubeconfig /root/k3s.yaml --server https://localhost:16443 get nodes -o name"
                        .formatted(Distribution.DIRECTORY.resolve("programs/bin/kubectl"))))
                .isEqualTo("node/server\n");
    }

    @Test
    @Order(3)
    void anAgentJoinsAndItsPodsReachAService() {
        start("agent", "--cgroupns private -e K3S_URL=https://server:6443", "");
        await("docker logs agent", "Successfully registered node");

        String onNode = " --overrides='{\"spec\": {\"nodeName\": \"%s\"}}' ";
        run(KUBECTL + "run web --image=nginx:1.22 --port=80" + onNode.formatted("server"));
        run(KUBECTL + "expose pod web");
        run(KUBECTL + "run client --image=busybox:1" + onNode.formatted("agent") + "-- sleep infinity");

        await(KUBECTL + "exec client -- timeout 3 wget -qO- web", "Welcome to nginx");
    }

    @Test
    @Order(4)
    void restartedContainersRunTheirPodsAgain() {
        run("docker restart server; docker restart agent");

        await(KUBECTL + "exec client -- timeout 3 wget -qO- web", "Welcome to nginx");
        await("docker exec server k3s status", "healthy");
        assertThat(run("docker exec server k3s --version 2>&1")).startsWith("k3s version");
    }
}
