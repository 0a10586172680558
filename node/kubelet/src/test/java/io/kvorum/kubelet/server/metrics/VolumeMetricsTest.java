package io.kvorum.kubelet.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.ObjectKey;
import io.kvorum.kubelet.csi.VolumeStatistics;
import io.kvorum.kubelet.csi.VolumeStatistics.Usage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VolumeMetricsTest {
    @TempDir
    Path directory;

    @Test
    void aClaimReportsItsFileSystemUsage() throws IOException {
        String labels = "{namespace=\"shop\",persistentvolumeclaim=\"till\"} ";
        assertThat(text(Map.of(new ObjectKey("shop", "till"), directory)))
                .contains("kubelet_volume_stats_capacity_bytes" + labels
                        + Files.getFileStore(directory).getTotalSpace() + "\n")
                .containsPattern("kubelet_volume_stats_available_bytes\\{.*} [1-9]")
                .containsPattern("kubelet_volume_stats_used_bytes\\{.*} [1-9]")
                .contains("kubelet_volume_stats_inodes" + labels)
                .contains("kubelet_volume_stats_inodes_free" + labels)
                .contains("kubelet_volume_stats_inodes_used" + labels);
    }

    @Test
    void unreadableVolumeDoesNotHideOtherVolumes() {
        assertThat(text(Map.of(
                        new ObjectKey("shop", "gone"),
                        directory.resolve("gone"),
                        new ObjectKey("shop", "till"),
                        directory)))
                .contains("\"till\"")
                .doesNotContain("\"gone\"");
    }

    @Test
    void anUnresponsiveVolumeHidesNoOtherAndIsQueriedOnce() {
        Path silent = directory.resolve("silent");
        AtomicInteger questions = new AtomicInteger();
        CompletableFuture<String> answer = new CompletableFuture<>();
        VolumeMetrics metrics = new VolumeMetrics(
                () -> new TreeMap<>(
                        Map.of(new ObjectKey("shop", "nas"), silent, new ObjectKey("shop", "till"), directory)),
                _ -> Optional.empty(),
                asked -> {
                    if (!asked.equals(silent)) {
                        return "4096 9 5 4 8 2";
                    }
                    questions.incrementAndGet();
                    return answer.join();
                },
                Duration.ofSeconds(2));

        for (int scrape = 0; scrape < 2; scrape++) {
            assertThat(text(metrics)).contains("\"till\"} 36864\n").doesNotContain("\"nas\"");
        }
        assertThat(questions).hasValue(1);
        answer.complete("");
    }

    @Test
    void aFileSystemWithoutAnInodeLimitReportsItsBytes() {
        for (String none : List.of("-1", "18446744073709551615")) {
            VolumeMetrics metrics = new VolumeMetrics(
                    () -> new TreeMap<>(Map.of(new ObjectKey("shop", "till"), directory)),
                    _ -> Optional.empty(),
                    _ -> "4194304 9 5 5 8 " + none + "\n",
                    Duration.ofMinutes(1));

            assertThat(text(metrics))
                    .contains("kubelet_volume_stats_capacity_bytes")
                    .doesNotContain("inodes");
        }
    }

    @Test
    void driverStatisticsOverrideFileSystemStatistics() {
        VolumeMetrics metrics = new VolumeMetrics(
                () -> new TreeMap<>(Map.of(new ObjectKey("shop", "till"), directory)),
                _ -> Optional.of(new VolumeStatistics(Optional.of(new Usage(9, 4, 5)), Optional.empty())));

        assertThat(text(metrics))
                .contains("kubelet_volume_stats_capacity_bytes{namespace=\"shop\",persistentvolumeclaim=\"till\"} 9\n")
                .doesNotContain("inodes");
    }

    private static String text(Map<ObjectKey, Path> directories) {
        return text(new VolumeMetrics(() -> new TreeMap<>(directories), _ -> Optional.empty()));
    }

    private static String text(VolumeMetrics metrics) {
        MetricsText text = new MetricsText();
        metrics.addTo(text);
        return text.toString();
    }
}
