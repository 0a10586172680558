package io.kvorum.e2e.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node that pulls images as its {@code registries.yaml} specifies. */
class PrivateRegistryTest {
    @TempDir
    static Path directory;

    @RegisterExtension
    private static final Lab lab = new Lab("privat", "10.99.0", 1).withoutImages();

    private static OneServer server;
    private static PrivateRegistry registry;
    private static PrivateRegistry tenantRegistry;

    @BeforeAll
    static void start() throws Exception {
        registry = PrivateRegistry.start(
                directory, Distribution.testImage("busybox"), lab.subnet() + ".253", "till:open sesame");
        Path tenantDirectory = Files.createDirectory(directory.resolve("tenant"));
        tenantRegistry = PrivateRegistry.start(
                tenantDirectory,
                // An image that the node imports from an archive would be available to all pods.
                Distribution.DIRECTORY.resolve("images/on-demand/k3s-upgrade.tar"),
                lab.subnet() + ".253",
                "tenant:secret");
        Path settings = Files.createDirectories(lab.path("h1", "/etc/rancher/k3s"));
        Files.copy(directory.resolve("registry.pem"), settings.resolve("registry.pem"));
        Files.copy(tenantDirectory.resolve("registry.pem"), settings.resolve("tenant.pem"));
        Files.writeString(
                settings.resolve("registries.yaml"), """
            mirrors:
              docker.io:
                endpoint: ["https://%1$s"]
              registry.example.com:
                endpoint: ["https://%1$s"]
              other.example.com:
                endpoint: ["https://%1$s"]
                rewrite: {"^cash/(.*)": "shop/$1"}
            configs:
              "%1$s":
                auth: {username: till, password: open sesame}
                tls: {ca_file: /etc/rancher/k3s/registry.pem}
              "%2$s":
                tls: {ca_file: /etc/rancher/k3s/tenant.pem}
            """.formatted(registry.authority(), tenantRegistry.authority()));
        server = OneServer.on(lab);
        lab.spawn("h1", "kvorum", server.serverCommand("--disable=traefik", "--disable-default-registry-endpoint"));
        server.awaitReady();
    }

    @AfterAll
    static void stop() {
        Stream.of(registry, tenantRegistry).filter(Objects::nonNull).forEach(PrivateRegistry::close);
    }

    @Test
    void anImageIsPulledFromTheMirrorWithItsCredentialsAndCa() {
        server.kubectl("run", "till", "--image=registry.example.com/shop/till:1", "--", "sleep", "3600");
        server.kubectl("wait", "--for=condition=Ready", "pod/till", "--timeout=60s");
        assertThat(server.kubectl("describe", "pod", "till")).contains("Successfully pulled image");
    }

    @Test
    void noOtherProgramRunsUnderTheNameOfAnImageThatCannotBePulled() {
        server.kubectl("run", "real", "--image=nginx:alpine", "--", "sleep", "3600");
        server.kubectl("run", "missing", "--image=busybox:1", "--", "sleep", "3600");
        server.kubectl("wait", "--for=condition=Ready", "pod/real", "--timeout=60s");

        server.kubectl("exec", "real", "--", "test", "!", "-e", "/etc/nginx");
        Await.until(
                "the failed pull",
                Duration.ofSeconds(60),
                () -> server.kubectl("describe", "pod", "missing").contains("ErrImagePull"));
        assertThat(server.kubectl("get", "pod", "missing", "-o=jsonpath={.status.phase}"))
                .isEqualTo("Pending");
        assertThat(lab.path("h1", "/var/lib/rancher/k3s/agent/images")).isEmptyDirectory();
    }

    @Test
    void theMirrorReceivesTheRewrittenName() {
        server.kubectl("run", "rewritten", "--image=other.example.com/cash/till:1", "--", "sleep", "3600");
        server.kubectl("wait", "--for=condition=Ready", "pod/rewritten", "--timeout=60s");
        assertThat(server.kubectl("describe", "pod", "rewritten")).contains("Successfully pulled image");
    }

    @Test
    void imagePulledWithASecretIsNotAvailableToOtherNamespaces() {
        String image = "--image=" + tenantRegistry.authority() + "/shop/till:1";
        server.kubectl(
                "create",
                "secret",
                "docker-registry",
                "pull",
                "--docker-server=" + tenantRegistry.authority(),
                "--docker-username=tenant",
                "--docker-password=secret");
        server.kubectl(
                "run",
                "owner",
                image,
                "--overrides={\"spec\":{\"imagePullSecrets\":[{\"name\":\"pull\"}]}}",
                "--command",
                "--",
                "sleep",
                "3600");
        server.kubectl("wait", "--for=condition=Ready", "pod/owner", "--timeout=60s");

        server.kubectl("run", "-n", "kube-public", "stranger", image);
        server.kubectl("run", "neighbour", image, "--image-pull-policy=Never", "--command", "--", "sleep", "3600");

        server.kubectl("wait", "--for=condition=Ready", "pod/neighbour", "--timeout=60s");
        Await.until(
                "the registry rejects the other namespace",
                Duration.ofSeconds(60),
                () -> server.kubectl("describe", "-n", "kube-public", "pod", "stranger")
                        .contains("ErrImagePull"),
                () -> server.kubectl("describe", "-n", "kube-public", "pod", "stranger"));
    }

    @Test
    void onlyRootCanReadTheCredentials() throws IOException {
        Path file = lab.path("h1", "/var/lib/rancher/k3s/agent/etc/containerd/config.toml");
        assertThat(Files.readString(file)).contains("open sesame");
        assertThat(Files.getPosixFilePermissions(file)).hasSize(2);
        assertThat(server.log()).doesNotContain("open sesame");
    }
}
