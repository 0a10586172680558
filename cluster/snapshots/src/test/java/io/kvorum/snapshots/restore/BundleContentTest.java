package io.kvorum.snapshots.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BundleContentTest {
    @TempDir
    private Path directory;

    @Test
    void configurationAndManifestsAreRestoredWithoutTheOriginalHostsAddresses() throws IOException {
        BundleContent.Directories from = directories("from");
        write(
                from.config().resolve("config.yaml"),
                "server: https://10.0.0.1:6443\nnode-ip:\n  - 10.0.0.2\ntls-san: [a]\n");
        write(from.config().resolve("config.yaml.d/10.yaml"), "debug: true\n");
        write(from.manifests().resolve("shop/web.yaml"), "kind: Deployment\n");

        BundleContent content =
                BundleContent.parse(BundleContent.of("K10x::server:p", from).toBytes());
        BundleContent.Directories to = directories("to");
        content.put(to, note -> {});

        assertThat(content.token()).isEqualTo("K10x::server:p");
        assertThat(to.config().resolve("config.yaml")).hasContent("""
                        # specific to the original host: server: https://10.0.0.1:6443
                        # specific to the original host: node-ip:
                        # specific to the original host:   - 10.0.0.2
                        tls-san: [a]
                        """);
        assertThat(to.config().resolve("config.yaml.d/10.yaml")).hasContent("debug: true\n");
        assertThat(to.manifests().resolve("shop/web.yaml")).hasContent("kind: Deployment\n");
        assertThat(content.toString()).doesNotContain("K10x");
    }

    @Test
    void inputFilesThatTheConfigurationNamesAreRestored() throws IOException {
        BundleContent.Directories from = directories("from");
        Path host = directory.resolve("host");
        write(from.config().resolve("config.yaml"), """
                write-kubeconfig: HOST/kubeconfig
                # agent-token-file: HOST/unused
                kube-apiserver-arg:
                  - 'admission-control-config-file=HOST/admission.yaml'
                  - audit-log-path=HOST/audit.log
                  - --encryption-provider-config=HOST/keys/encryption.yaml
                  - audit-policy-file=HOST/absent.yaml
                """.replace("HOST", host.toString()));
        write(
                from.config().resolve("registries.yaml"),
                "configs: {a: {tls: {ca_file: \"%s/ca.pem\"}}}".formatted(host));
        write(
                host.resolve("admission.yaml"),
                "plugins: [{name: EventRateLimit, path: %s/limits.yaml}]".formatted(host));
        for (String name :
                List.of("kubeconfig", "unused", "audit.log", "keys/encryption.yaml", "ca.pem", "limits.yaml")) {
            write(host.resolve(name), name);
        }
        byte[] saved = BundleContent.of("t", from).toBytes();
        Files.move(host, directory.resolve("lost"));

        BundleContent.parse(saved).put(directories("to"), note -> {});

        assertThat(host.toFile().list()).containsExactlyInAnyOrder("admission.yaml", "keys", "ca.pem", "limits.yaml");
        assertThat(host.resolve("keys/encryption.yaml")).hasContent("keys/encryption.yaml");
    }

    @Test
    void aSharedFileIsNeverReplacedAndAnUnwritableOneDoesNotStopTheRestore() throws IOException {
        Path shared = directory.resolve("share/audit.yaml");
        Path unwritable = shared.resolve("below-a-file.yaml");
        write(shared, "in use");
        var content = new BundleContent(
                "t",
                new TreeMap<>(Map.of(
                        "config/config.yaml",
                        "a-file: %s\nb-file: %s\n".formatted(shared, unwritable),
                        "referenced" + shared,
                        "saved",
                        "referenced" + unwritable,
                        "saved")));
        List<String> notes = new ArrayList<>();

        content.put(directories("to"), Set.of(), true, notes::add);

        assertThat(shared).hasContent("in use");
        assertThat(notes).anyMatch(note -> note.startsWith("failed to write " + unwritable));
        assertThat(directories("to").config().resolve("config.yaml")).exists();
    }

    @Test
    void aFileThatTheConfigurationDoesNotNameIsNotWritten() throws IOException {
        Path other = directory.resolve("other");

        new BundleContent("t", new TreeMap<>(Map.of("referenced" + other, "x"))).put(directories("to"), note -> {});

        assertThat(other).doesNotExist();
    }

    @Test
    void anExistingFileThatDiffersIsKept() throws IOException {
        BundleContent.Directories to = directories("to");
        write(to.config().resolve("registries.yaml"), "mine");
        List<String> notes = new ArrayList<>();

        new BundleContent("t", new TreeMap<>(Map.of("config/registries.yaml", "theirs"))).put(to, notes::add);

        assertThat(to.config().resolve("registries.yaml")).hasContent("mine");
        assertThat(to.config().resolve("registries.yaml.from-bundle")).hasContent("theirs");
        assertThat(notes).hasSize(1);
    }

    @Test
    void aPathOutsideTheDirectoryIsSkipped() {
        String evil =
                "{\"token\":\"t\",\"files\":{\"config/../../x\":\"eA==\",\"/etc/x\":\"eA==\",\"config/y\":\"eA==\"}}";

        assertThat(BundleContent.parse(evil.getBytes(StandardCharsets.UTF_8))
                        .files()
                        .keySet())
                .containsExactly("config/y");
    }

    private BundleContent.Directories directories(String name) {
        return new BundleContent.Directories(
                directory.resolve(name).resolve("config"),
                directory.resolve(name).resolve("manifests"));
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }
}
