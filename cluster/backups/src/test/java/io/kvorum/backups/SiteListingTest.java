package io.kvorum.backups;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.backups.lost.SiteIdentity;
import io.kvorum.backups.repository.BackupRetention;
import io.kvorum.backups.storage.BandwidthLimit;
import io.kvorum.backups.storage.DirectoryFiles;
import io.kvorum.model.Sha256;
import io.kvorum.status.SiteSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SiteListingTest {
    private static final Instant NOW = Instant.parse("2027-01-04T12:00:00Z");

    @TempDir
    private Path directory;

    private void write(String prefix, String site, String health, Duration age) throws IOException {
        Files.writeString(
                file(prefix + "sites/" + SiteSummaries.directoryOf(site)),
                "{\"site\":\"%s\",\"health\":\"%s\",\"time\":\"%s\",\"version\":\"\\u001b[2J\\n\\u202ev1\"}"
                        .formatted(site, health, NOW.minus(age)));
    }

    private Path file(String parent) throws IOException {
        return Files.createDirectories(directory.resolve(parent)).resolve("summary.json");
    }

    private List<SiteSummary> list() throws IOException, InterruptedException {
        return SiteListing.read(new DirectoryFiles(directory, List.of(), new BandwidthLimit(0)), NOW)
                .sites();
    }

    @Test
    void silentAndUnhealthySitesComeFirstInAnyLayout() throws Exception {
        write("", "a", "healthy", Duration.ZERO);
        write("", "../b", "degraded", Duration.ZERO);
        write("shop-3/", "c", "unavailable", Duration.ofMinutes(20));
        write("shop-4/backups/", "d", "healthy", Duration.ofHours(2));
        write("", "e", "healthy", Duration.ofDays(-400));
        Files.writeString(directory.resolve("README"), "");

        assertThat(list())
                .map(site -> site.site() + " " + site.health())
                .containsExactly("d silent", "e silent", "c unavailable", "../b degraded", "a healthy");
    }

    @Test
    void whatASiteWritesStaysTextAndHidesNoOtherSite() throws Exception {
        write("", "a", "healthy", Duration.ZERO);
        Files.copy(file("sites/a"), file("sites/impostor"));
        Files.writeString(file("sites/deep"), "[".repeat(100_000));
        Files.writeString(file("sites/empty"), "");
        Files.writeString(file("sites/null"), "null");

        assertThat(list())
                .map(SiteSummary::health)
                .containsExactly("invalid", "invalid", "invalid", "invalid", "healthy");
        assertThat(list().getLast().version()).isEqualTo("?[2J??v1");
    }

    @Test
    void clustersSaveAtDifferentTimesOfTheNight() {
        var settings = new BackupSettings(
                List.of(),
                false,
                BackupSettings.SPREAD,
                BackupRetention.DEFAULT,
                0,
                Duration.ZERO,
                directory,
                false,
                false,
                SiteIdentity.UNNAMED);

        assertThat(IntStream.range(0, 200)
                        .mapToObj(id -> settings.schedule(Sha256.hex("ca" + id))
                                .orElseThrow()
                                .next(NOW)
                                .orElseThrow()
                                .atZone(ZoneId.systemDefault()))
                        .distinct())
                .hasSizeGreaterThan(100)
                .allSatisfy(time -> assertThat(time.getHour()).isBetween(1, 3));
    }
}
