package io.kvorum.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Restarts a server with settings that its first start has stored in objects. */
class ChangedSettingsTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @RegisterExtension
    private static final Lab lab = new Lab("chg", "10.98.7", 1);

    @Test
    void changedSettingsAreAppliedOrReported() throws IOException {
        OneServer first = OneServer.start(lab, "--node-label=tier=one");
        Await.until(
                "the storage configuration", LIMIT, () -> storageConfig(first).contains("/k3s/storage"));
        Await.until(
                "the last RuntimeClass",
                LIMIT,
                () -> first.tryKubectl("get", "runtimeclass", "wws").exitCode() == 0);
        first.kill("KILL");
        Await.until("the server's exit", LIMIT, () -> !first.isRunning());

        OneServer server = OneServer.start(
                lab,
                "--default-local-storage-path=/var/lib/rancher/ssd",
                "--node-taint=gpu:PreferNoSchedule",
                "--cluster-dns=10.43.0.53",
                "--disable=runtimes");

        Await.until(
                "the reports",
                LIMIT,
                () -> Stream.of("--node-taint gpu", "--node-label tier=one", "--cluster-dns", "--disable runtimes")
                        .allMatch(status()::contains),
                ChangedSettingsTest::status);
        assertThat(storageConfig(server)).containsSubsequence("/var/lib/rancher/ssd", "previousPaths", "/k3s/storage");
        assertThat(status()).contains("SettingNotApplied").doesNotContain("--default-local-storage-path");
    }

    private static String storageConfig(OneServer server) {
        return server.tryKubectl("get", "configmap", "-n", "kube-system", "local-path-config", "-o", "jsonpath={.data}")
                .out();
    }

    private static String status() {
        return lab.exec("h1", LIMIT, Distribution.command("kvorum", "status", "-o", "json"))
                .out();
    }
}
