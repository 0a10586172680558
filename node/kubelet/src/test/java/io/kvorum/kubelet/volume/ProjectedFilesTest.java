package io.kvorum.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.kvorum.kubelet.desired.PodRef;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProjectedFilesTest {
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");

    private final FakeClusterObjects objects = new FakeClusterObjects() {
        @Override
        public Token token(PodRef pod, String serviceAccount, Optional<String> audience, long expirationSeconds) {
            return new Token("of " + now, now, now.plusSeconds(expirationSeconds));
        }
    };
    private final ProjectedFiles files = new ProjectedFiles(objects, () -> now);

    @ParameterizedTest
    @CsvSource({"PT1H, PT48M", "PT720H, PT24H"})
    void aTokenIsRenewedAfterFourFifthsOfItsLifeAndEachDay(Duration life, Duration renewal) {
        Volume volume = new VolumeBuilder()
                .withName("v")
                .withNewProjected()
                .addNewSource()
                .withNewServiceAccountToken()
                .withExpirationSeconds(life.toSeconds())
                .withPath("token")
                .endServiceAccountToken()
                .endSource()
                .endProjected()
                .build();
        FileContent first = token(volume);

        now = now.plus(renewal);
        assertThat(token(volume)).isEqualTo(first);
        now = now.plusSeconds(1);
        assertThat(token(volume)).isNotEqualTo(first);
    }

    @Test
    void configMapProjectedManyTimesFailsTheVolume() {
        ConfigMap large =
                new ConfigMapBuilder().addToData("key", "x".repeat(1 << 20)).build();
        var projected = new ProjectedFiles(
                new FakeClusterObjects() {
                    @Override
                    public Optional<ConfigMap> configMap(String namespace, String name) {
                        return Optional.of(large);
                    }
                },
                () -> now);
        var sources = new VolumeBuilder().withName("v").withNewProjected();
        for (int i = 0; i < 300; i++) {
            sources.addNewSource()
                    .withNewConfigMap()
                    .withName("large")
                    .addNewItem()
                    .withKey("key")
                    .withPath("copy-" + i)
                    .endItem()
                    .endConfigMap()
                    .endSource();
        }
        Volume volume = sources.endProjected().build();

        assertThatThrownBy(() -> projected.of(
                        volume,
                        VolumeFixture.fields(VolumeFixture.pod(volume).build()),
                        new ProjectionBudget(new Semaphore(1))))
                .hasMessageContaining("hold more than 32 MiB");
    }

    private FileContent token(Volume volume) {
        return Optional.ofNullable(files.of(
                                volume,
                                VolumeFixture.fields(VolumeFixture.pod(volume).build()),
                                new ProjectionBudget(new Semaphore(1)))
                        .get("token"))
                .orElseThrow();
    }
}
