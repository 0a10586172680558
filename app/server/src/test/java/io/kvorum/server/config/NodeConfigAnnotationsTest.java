package io.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeConfigAnnotationsTest {
    @TempDir
    private Path directory;

    @Test
    void annotationsShowFilesFlagsAndVariablesAsInK3s() throws IOException {
        Files.writeString(directory.resolve("config.yaml"), """
                disable: [traefik, servicelb]
                write-kubeconfig-mode: 644
                """);

        SortedMap<String, String> annotations = annotations(
                List.of("--cluster-init", "--node-label", "a=b", "--tls-san=shop.example"),
                Map.of("K3S_NODE_NAME", "till", "PATH", "/bin"));

        assertThat(annotations)
                .containsEntry(
                        "k3s.io/node-args",
                        "[\"server\",\"--disable\",\"traefik\",\"--disable\",\"servicelb\",\"--write-kubeconfig-mode\",\"644\","
                                + "\"--cluster-init\",\"--node-label\",\"a=b\",\"--tls-san\",\"shop.example\"]")
                .containsEntry("k3s.io/node-env", "{\"K3S_NODE_NAME\":\"till\"}");
    }

    /** The expected value comes from {@code printf '["server"]{}' | sha256sum | xxd -r -p | base32}. */
    @Test
    void hashCoversBothAnnotations() {
        assertThat(annotations(List.of(), Map.of()))
                .containsEntry("k3s.io/node-config-hash", "MLFMUCBMRVINLJJKSG32TOUFWB4CN55GMSNY25AZPESQXZCYRN2A====");
    }

    @Test
    void noSecretIsShown() throws IOException {
        Files.writeString(directory.resolve("config.yaml"), "agent-token: s3cret\n");

        assertThat(annotations(
                                List.of(
                                        "--token",
                                        "s3cret",
                                        "-t",
                                        "s3cret",
                                        "-t=s3cret",
                                        "--etcd-s3-secret-key=s3cret",
                                        "--etcd-s3-proxy",
                                        "http://me:s3cret@proxy.example"),
                                Map.of(
                                        "K3S_TOKEN", "s3cret",
                                        "K3S_DATASTORE_ENDPOINT", "s3cret",
                                        "K3S_CLUSTER_SECRET", "s3cret",
                                        "K3S_URL", "https://me:s3cret@lb.example"))
                        .toString())
                .doesNotContain("s3cret")
                .contains("\"--token\",\"********\",\"-t\",\"********\",\"-t\",\"********\"");
    }

    private SortedMap<String, String> annotations(List<String> arguments, Map<String, String> environment) {
        return Settings.merge(
                        OptionTable.server(),
                        arguments,
                        environment,
                        new ConfigurationFiles(directory.resolve("config.yaml")))
                .startAnnotations();
    }
}
