package io.kvorum.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class CheckConfigCommandTest {
    @TempDir
    Path directory;

    @Test
    void listsTheDifferencesOfAK3sServer() throws IOException {
        write("server/token", "hunter2");
        write("server/db/etcd/member/snap/db", "");
        write(
                "config.yaml",
                "rootless: true\nv: 2\nkube-apiserver-arg: [allow-privileged=false, audit-log-path=%s/audit.log]"
                        .formatted(directory));
        write("registries.yaml", "mirror: {}");
        write("agent/etc/containerd/config.toml.tmpl", "{{ .Unknown }}");
        write("server/manifests/broken.yaml", "password: [hunter3");
        write("server/manifests/traefik.yaml", "chart: /static/charts/traefik");
        write("server/manifests/values.yaml", """
                apiVersion: helm.cattle.io/v1
                kind: HelmChartConfig
                metadata: {name: traefik, namespace: kube-system}
                spec: {valuesContent: "ports: {web: {exposePort: 81}}"}
                """);

        assertThat(check(1))
                .containsPattern("warning .* rootless has no effect")
                .containsPattern("warning .*allow-privileged.* may restrict access")
                .containsPattern("ignored .* v has no effect")
                .containsPattern("blocked +datastore")
                .containsPattern("warning +registries .*mirror")
                .containsPattern("warning .*config.toml.tmpl")
                .containsPattern("warning .*broken.yaml")
                .containsPattern("ignored .*traefik.yaml")
                .containsPattern("warning +Traefik values .*exposePort")
                .doesNotContain("hunter");
    }

    @Test
    void failsWithEverythingThatStopsANewServer() throws IOException {
        write("config.yaml", """
                flannel-backend: ipsec
                etcd-arg: [heartbeat-interval=often]
                kube-apiserver-arg: [allow-privileged=false, request-timeout=long]
                kubelet-arg: [max-pods=many]
                """);

        assertThat(check(1))
                .containsPattern("blocked .*allow-privileged")
                .containsPattern("error .*ipsec")
                .containsPattern("error .*heartbeat-interval")
                .containsPattern("error .*request-timeout")
                .containsPattern("error .*max-pods");
    }

    @Test
    void syntaxErrorsDoNotQuoteSecrets() throws IOException {
        write("config.yaml", "token: \"hunter2hunter2hunter2hunter2hunter2hunter2hunter2hunter2hunter2\" x\n");

        assertThat(check(1)).contains("not valid YAML").doesNotContain("hunter2");
    }

    private String check(int exitCode) throws IOException {
        List<Path> before = files();
        var out = new StringWriter();
        int actual = new CommandLine(new CheckConfigCommand())
                .setOut(new PrintWriter(out))
                .execute(
                        "--config",
                        directory + "/config.yaml",
                        "--data-dir=" + directory,
                        "--node-ip=10.0.0.1",
                        "--node-name=h1",
                        "--private-registry=" + directory + "/registries.yaml");
        assertThat(actual).as("%s", out).isEqualTo(exitCode);
        assertThat(files()).isEqualTo(before);
        return out.toString();
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.sorted().toList();
        }
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        Files.writeString(directory.resolve(name), text);
    }
}
