package io.kvorum.e2e.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import io.kvorum.e2e.node.PrivateRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node that starts with an external containerd, and then moves to the embedded one with a template. */
@Tag("settings")
class ContainerRuntimeTest {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String AGENT = "/var/lib/rancher/k3s/agent";
    private static final String EXTERNAL = "--container-runtime-endpoint=unix:///run/containerd/containerd.sock";

    @RegisterExtension
    private static final Lab lab = new Lab("runtim", "10.99.54", 1);

    private final OneServer server = OneServer.on(lab);

    @Test
    void aPodRunsExactlyOnceWhileTheRuntimeChanges(@TempDir Path directory) throws Exception {
        startExternalContainerd();
        start(EXTERNAL, "--disable=servicelb");
        server.kubectl(
                "run",
                "till",
                "--image=busybox:1",
                "--image-pull-policy=Never",
                "--",
                "sh",
                "-c",
                "trap exit TERM; sleep 54321 & wait");
        awaitOneCopy();
        if (Distribution.hasTraefik()) {
            server.kubectl("rollout", "status", "-n", "kube-system", "deployment/traefik", "--timeout=100s");
        }
        assertThat(sh("ctr -n k8s.io containers list")).contains("docker.io/library/busybox");
        assertThat(crictl("ps")).contains("till");
        assertThat(lab.path("h1", "/run/k3s/containerd")).doesNotExist();

        try (var registry = PrivateRegistry.start(
                directory, Distribution.DIRECTORY.resolve("images/k3s.tar"), lab.testerAddress(), "till:sesame")) {
            configureEmbeddedContainerd(registry.authority());
            restart("--disable=traefik", "--snapshotter=stargz", "--nonroot-devices");
            server.apply("{apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: own}, handler: k3s-own}");
            server.kubectl(
                    "run",
                    "private",
                    "--image=" + registry.authority() + "/shop/till:1",
                    "--overrides={\"spec\":{\"runtimeClassName\":\"own\"}}",
                    "--command",
                    "--",
                    "sleep",
                    "3600");
            server.kubectl("wait", "--for=condition=Ready", "pod/private", "--timeout=100s");
        }
        awaitOneCopy();
        assertThat(crictl("info")).contains("\"device_ownership_from_security_context\": true");
        assertThat(sh("cat /proc/$(cat /run/k3s/containerd/containerd.pid)/environ"))
                .contains("NO_PROXY=shop.test,.svc,.cluster.local,10.42.0.0/16,10.43.0.0/16");

        restart("--disable=traefik", EXTERNAL);
        awaitOneCopy();
        assertThat(sh("ctr -n k8s.io containers list -q")).isEmpty();
    }

    private void startExternalContainerd() throws IOException {
        write("/etc/containerd/config.toml", """
                version = 2
                [plugins."io.containerd.grpc.v1.cri"]
                  sandbox_image = "rancher/mirrored-pause:3.6"
                  disable_apparmor = true
                  restrict_oom_score_adj = true
                [plugins."io.containerd.grpc.v1.cri".cni]
                  bin_dir = "/var/lib/rancher/k3s/data/cni"
                  conf_dir = "/var/lib/rancher/k3s/agent/etc/cni/net.d"
                """);
        lab.spawn("h1", "containerd", List.of("containerd"));
    }

    private void configureEmbeddedContainerd(String registry) throws IOException {
        write(AGENT + "/etc/containerd/config-v3.toml.tmpl", """
                {{ template "base" . }}
                [plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.'{{ .Program }}-own']
                  runtime_type = "io.containerd.runc.v2"
                """);
        write(
                "/etc/rancher/k3s/registries.yaml",
                "configs: {'%s': {tls: {insecure_skip_verify: true}}}".formatted(registry));
        write("/var/lib/rancher/credentialprovider/config.yaml", """
                kind: CredentialProviderConfig
                providers: [{name: login, apiVersion: credentialprovider.kubelet.k8s.io/v1, matchImages: ['%s'], defaultCacheDuration: 1m}]
                """.formatted(registry));
        write("/var/lib/rancher/credentialprovider/bin/login", """
                #!/bin/sh
                echo '{"kind": "CredentialProviderResponse", "apiVersion": "credentialprovider.kubelet.k8s.io/v1",
                  "cacheKeyType": "Registry", "auth": {"%s": {"username": "till", "password": "sesame"}}}'
                """.formatted(registry));
        sh("chmod +x /var/lib/rancher/credentialprovider/bin/login");
    }

    private void start(String... flags) {
        List<String> command =
                new ArrayList<>(List.of("env", "CONTAINERD_HTTP_PROXY=http://127.0.0.1:3128", "no_proxy=shop.test"));
        command.addAll(server.serverCommand(flags));
        lab.spawn("h1", "kvorum", command);
        server.awaitReady();
    }

    private void restart(String... flags) {
        server.kill("TERM");
        Await.until("the server's exit", SOON, () -> !server.isRunning());
        start(flags);
    }

    private void awaitOneCopy() {
        Await.until(
                "a command in the pod",
                SOON,
                () -> server.tryKubectl("exec", "till", "--", "ps").out().contains("sleep"),
                server::log);
        assertThat(sh("pgrep -fxc 'sleep 54321'")).isEqualTo("1\n");
    }

    private static void write(String path, String text) throws IOException {
        Path file = lab.path("h1", path);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private static String crictl(String command) {
        return lab.exec("h1", SOON, Distribution.command("crictl", command)).expectSuccess();
    }

    private static String sh(String script) {
        return lab.exec("h1", SOON, "sh", "-ec", script).expectSuccess();
    }
}
