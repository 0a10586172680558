package io.kvorum.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.release.ReleaseWindow;
import io.kvorum.server.health.ConfigurationCheck.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

class UpgradeObstaclesTest {
    private static final String TOO_OLD = "v1.36.0+kvorum2060.02e6280a";

    @TempDir
    Path host;

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(host.resolve(name).getParent());
        return Files.writeString(host.resolve(name), text);
    }

    /** Returns the errors for a server whose installed binary has this version. */
    private List<String> errors(String installed, String... flags) throws IOException {
        Path binary = write("k3s", "#!/bin/sh\necho 'k3s version %s (1a2b3c4d)'\n".formatted(installed));
        Files.setPosixFilePermissions(binary, PosixFilePermissions.fromString("rwx------"));
        Path unit = write("k3s.service", "[Service]\nExecStart=%s \\\n server\n".formatted(binary));
        List<String> words = Stream.concat(Stream.of("server", "--data-dir=" + host), Stream.of(flags))
                .toList();
        var node = new Invocation(words, Map.of(), "k3s", unit.toString(), null);
        return UpgradeObstacles.of(node, node.settings(host.resolve("config.yaml"))).stream()
                .filter(Finding::stopsNode)
                .map(Finding::detail)
                .toList();
    }

    @Test
    void anInstalledReleaseOutsideTheWindowIsAnErrorWithItsStep() throws IOException {
        assertThat(errors(TOO_OLD))
                .singleElement()
                .asString()
                .contains("this host runs " + TOO_OLD, "first upgrade it to");
    }

    @Test
    void thePreviousReleaseAndK3sCanBeReplaced() throws IOException {
        write("server/deferred-flags", "");
        write("agent/etc/bundled-runtime", "This node runs the bundled containerd.\n");
        write("agent/etc/containerd/config.toml", "version = 2");
        write("server/token", "K10ab::server:12e4567\n");

        assertThat(errors(ReleaseWindow.PREVIOUS_VERSION, "--token=12e4567")).isEmpty();
        assertThat(errors("v1.35.2+k3s1")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "server/deferred-flags | disable-scheduler | ignores the flags disable-scheduler",
                "agent/etc/containerd/config.toml | # Ignores config.toml.tmpl of 2026. | ignores a containerd template",
                "agent/etc/containerd/config.toml | version = 2 | --prefer-bundled-bin",
                "agent/containerd/imported-archives | nginx.tar=1@2 | nginx.tar is an outdated copy",
                "server/token | K10ab::server:Infinity | its token as a number"
            })
    void frozenStateOfThePreviousReleaseBlocksTheUpgradeOnly(String file, String content, String message)
            throws IOException {
        write("agent/images/nginx.tar", "mkimage-layers");
        write(file, content);

        assertThat(errors(ReleaseWindow.PREVIOUS_VERSION, "--token=12e4567"))
                .anyMatch(error -> error.contains(message));
        assertThat(errors("v1.36.0+kvorum9000000.1a2b3c4d", "--token=12e4567")).isEmpty();
    }

    @Test
    void aServerWithoutPodsHasNoContainerdToKeep() throws IOException {
        write("agent/etc/containerd/config.toml", "version = 2");

        assertThat(errors(ReleaseWindow.PREVIOUS_VERSION, "--disable-agent")).isEmpty();
    }

    @Test
    void anArchiveThatTheAdministratorSuppliedIsNoObstacle() throws IOException {
        write("agent/images/nginx.tar", "mkimage-layers");
        write("agent/containerd/imported-archives", "nginx.tar=1@2\nsupplied\\ nginx.tar=1@2\n");

        assertThat(errors(ReleaseWindow.PREVIOUS_VERSION)).isEmpty();
    }

    @Test
    void aPeerOutsideTheWindowIsNamedOnce() {
        String status = """
                {"servers": [{"name": "a", "version": "%1$s"}, {"name": "b"}], "nodes": [{"name": "a", "version": "%1$s"}]}""".formatted(TOO_OLD);

        assertThat(UpgradeObstacles.oldNodes(JsonMapper.shared().readTree(status)))
                .singleElement()
                .asString()
                .startsWith("node a runs");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"defersObjects\": false, \"values\": {\"image\": {}, \"autoscaling\": {}}} | 0",
                "{\"upgraded\": true, \"values\": {}} | 1",
                "{\"upgraded\": true, \"values\": {\"additionalArguments\": [\"--serversTransport.insecureSkipVerify=true\"]}} | 0",
                "{\"keepsPlacement\": true, \"values\": {\"deployment\": {\"replicas\": 2}}} | 1",
                "{\"values\": {\"autoscaling\": {\"enabled\": true}}} | 1",
                "{\"values\": {\"autoscaling\": {\"enabled\": false}}} | 0"
            })
    void onlyTraefikValuesThatWouldChangeTheirEffectBlock(String record, int reasons) {
        assertThat(FrozenState.ofTraefik(JsonMapper.shared().readTree(record))).hasSize(reasons);
    }
}
