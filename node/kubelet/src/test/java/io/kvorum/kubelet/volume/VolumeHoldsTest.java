package io.kvorum.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VolumeHoldsTest {
    @TempDir
    Path directory;

    private static LocalClaim claim(String pod, String workload, String revision, long sizeBytes) {
        String yaml = """
                metadata:
                  name: %s
                  labels: {pod-template-hash: %3$s}
                  ownerReferences: [{kind: ReplicaSet, name: %2$s-%3$s, controller: true}]
                spec: {containers: []}
                """.formatted(pod, workload, revision);
        return new LocalClaim(
                new KubernetesSerialization().unmarshal(yaml, Pod.class), "shop/video", Path.of("/v"), 1, sizeBytes);
    }

    private VolumeHolds open() {
        return new VolumeHolds(directory.resolve("holds"));
    }

    @Test
    void aHoldOutlastsTheProcessAndThePodButNotAChangeOfTheTemplateOrTheClaim() {
        VolumeHolds before = open();
        before.add(new VolumeHolds.Hold(
                "/v", List.of(claim("first", "recorder", "a", 100).writer()), 100, false, 7, "it was full"));
        before.add(new VolumeHolds.Hold("/v", List.of("another writer"), 100, false, 7, "it was full"));
        before.save();

        assertThatThrownBy(() -> open().requireNone(claim("second", "recorder", "a", 100)))
                .hasMessageContaining("it was full");
        assertThat(open().of(claim("second", "recorder", "b", 100))).isEmpty();
        assertThat(open().of(claim("second", "recorder", "a", 101))).isEmpty();
        assertThat(open().of(claim("second", "cleaner", "a", 100))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{\"holds\":", "{}", "null"})
    void aDamagedFileHoldsNothing(String text) throws IOException {
        Files.writeString(directory.resolve("holds"), text);

        assertThat(open().all()).isEmpty();
    }
}
