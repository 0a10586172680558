package io.kvorum.kubelet.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.ObjectApi;
import io.kvorum.kubelet.api.ApiPodStatusSink;
import io.kvorum.kubelet.lab.FakeApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StaticPodsTest {
    @AutoClose
    private final KubernetesClient client = Clients.inProcess(new FakeApi(), List.of());

    private final List<Pod> running = new ArrayList<>();

    private StaticPods staticPods(Path directory) {
        var api = new ObjectApi(client);
        return new StaticPods(
                List.of(directory),
                "node",
                api,
                new ApiPodStatusSink(api),
                new StaticPods.Runner(running::add, running::remove),
                InstantSource.system());
    }

    /** Reading the first target fails with EIO, and reading the attributes of the second with ELOOP. */
    @ParameterizedTest
    @ValueSource(strings = {"/proc/self/mem", "web.yaml"})
    void aPodRunsUntilItsUnreadableManifestIsRemoved(Path target, @TempDir Path directory) throws IOException {
        var pods = staticPods(directory);
        Path manifest = Files.writeString(directory.resolve("web.yaml"), """
                apiVersion: v1
                kind: Pod
                metadata: {name: web}
                spec: {containers: [{name: web, image: web}]}
                """);
        assertThat(pods.scan()).isTrue();

        Files.delete(manifest);
        Files.createSymbolicLink(manifest, target);
        assertThat(List.of(pods.scan(), pods.scan())).containsOnly(false);
        assertThat(running).hasSize(1);

        Files.delete(manifest);
        assertThat(pods.scan()).isTrue();
        assertThat(running).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "apiVersion: v1\nkind: Pod\n", "\0\0\0"})
    void aPodRunsWhileItsManifestIsIncomplete(String text, @TempDir Path directory) throws IOException {
        var pods = staticPods(directory);
        Path manifest = Files.writeString(
                directory.resolve("web.yaml"),
                "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec: {containers: [{name: web, image: web}]}\n");
        pods.scan();
        List<Pod> before = List.copyOf(running);

        Files.writeString(manifest, text);
        pods.scan();

        assertThat(running).hasSize(1).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void staticPodsAreNoOrphansUntilEveryManifestWasRead(boolean isReadable, @TempDir Path directory)
            throws IOException {
        String text =
                "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec: {containers: [{name: web, image: web}]}\n";
        Path manifest = Files.writeString(directory.resolve("web.yaml"), text);
        staticPods(directory).scan();
        String uid = running.removeFirst().getMetadata().getUid();
        Files.delete(manifest);
        if (isReadable) {
            Files.writeString(manifest, text.substring(0, 20));
        } else {
            Files.createSymbolicLink(manifest, manifest);
        }

        var restarted = staticPods(directory);
        restarted.scan();
        assertThat(restarted.mayBeUnread(uid)).isTrue();
        assertThat(restarted.mayBeUnread("0b2a6e1c-7d0f-4c55-9a0e-3f1d2c4b5a69"))
                .isFalse();

        Files.delete(manifest);
        Files.writeString(manifest, text);
        restarted.scan();
        assertThat(running).extracting(pod -> pod.getMetadata().getUid()).containsExactly(uid);
        assertThat(restarted.mayBeUnread(uid)).isFalse();
    }

    @Test
    void onlyAnIoErrorMakesAScanIncomplete(@TempDir Path directory) throws IOException {
        var pods = staticPods(directory);
        Files.write(directory.resolve("binary.yaml"), new byte[] {-1});
        Files.writeString(directory.resolve("invalid.yaml"), "kind: Pod");
        assertThat(pods.scan()).isTrue();

        // Reading the start of this file fails with EIO.
        Files.createSymbolicLink(directory.resolve("unreadable.yaml"), Path.of("/proc/self/mem"));

        assertThat(pods.scan()).isFalse();
    }
}
