package io.kvorum.kubelet.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.ObjectApi;
import io.kvorum.kubelet.api.ApiPodStatusSink;
import io.kvorum.kubelet.lab.FakeApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StaticPodsTest {
    @AutoClose
    private final KubernetesClient client = Clients.inProcess(new FakeApi(), List.of());

    @Test
    void onlyAnIoErrorMakesAScanIncomplete(@TempDir Path directory) throws IOException {
        var api = new ObjectApi(client);
        var pods = new StaticPods(
                List.of(directory),
                "node",
                api,
                new ApiPodStatusSink(api),
                new StaticPods.Runner(_ -> {}, _ -> {}),
                InstantSource.system());
        Files.writeString(directory.resolve("invalid.yaml"), "kind: Pod");
        assertThat(pods.scan()).isTrue();

        // Reading the start of this file fails with EIO.
        Files.createSymbolicLink(directory.resolve("unreadable.yaml"), Path.of("/proc/self/mem"));

        assertThat(pods.scan()).isFalse();
    }
}
