package io.kvorum.e2e.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a HelmChart's objects survive a conflict and a failed upgrade, with the bundled Helm. */
class HelmUpgradeTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @RegisterExtension
    private static final Lab lab = new Lab("helm", "10.98.8", 1);

    @TempDir
    private Path directory;

    private OneServer server;

    @Test
    void releaseIsUninstalledOnlyIfTheChartAsksForIt() throws IOException {
        server = OneServer.start(lab);
        server.kubectl("wait", "--for=create", "crd/helmcharts.helm.cattle.io");
        server.kubectl("wait", "--for=condition=Established", "crd/helmcharts.helm.cattle.io");
        apply("one", "one");
        awaitRevision("1 deployed");
        String uid = uid();

        server.kubectl("patch", "configmap", "till", "-p", "{\"data\":{\"value\":\"edited\"}}");
        apply("two", "one");
        awaitRevision("2 deployed");

        apply("two", "two");
        awaitRevision("4 failed");
        assertThat(uid()).isEqualTo(uid);

        server.kubectl(
                "patch", "helmchart", "till", "--type=merge", "-p", "{\"spec\":{\"failurePolicy\":\"reinstall\"}}");
        awaitRevision("1 deployed");
        assertThat(uid()).isNotEqualTo(uid);
    }

    /** @param fixed the value of an immutable ConfigMap */
    private void apply(String value, String fixed) throws IOException {
        Path templates = Files.createDirectories(directory.resolve("till/templates"));
        Files.writeString(templates.resolveSibling("Chart.yaml"), "{apiVersion: v2, name: till, version: 1.0.0}\n");
        Files.writeString(templates.resolve("all.yaml"), """
                apiVersion: v1
                kind: ConfigMap
                metadata: {name: till}
                data: {value: %s}
                ---
                apiVersion: v1
                kind: ConfigMap
                metadata: {name: fixed}
                immutable: true
                data: {value: %s}
                """.formatted(value, fixed));
        Path archive = directory.resolve("till.tgz");
        server.shell()
                .run(LIMIT, List.of("tar", "-czf", archive.toString(), "-C", directory.toString(), "till"))
                .expectSuccess();
        server.apply("""
                apiVersion: helm.cattle.io/v1
                kind: HelmChart
                metadata: {name: till, namespace: default}
                spec: {chartContent: '%s'}
                """.formatted(Base64.getEncoder().encodeToString(Files.readAllBytes(archive))));
    }

    private String uid() {
        return server.kubectl("get", "configmap", "till", "-o", "jsonpath={.metadata.uid}");
    }

    private void awaitRevision(String revisionAndStatus) {
        String format = "jsonpath={range .items[*]}{.metadata.labels.version} {.metadata.labels.status},{end}";
        Await.until(
                "the revision " + revisionAndStatus,
                LIMIT,
                () -> server.kubectl("get", "secrets", "-l", "owner=helm", "-o", format)
                        .contains(revisionAndStatus),
                () -> server.tryKubectl("logs", "job/helm-install-till").out());
    }
}
