package io.kvorum.status.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the samples of the charts. */
class HistoryTest {
    private final History history = new History();

    @Test
    void keepsTheRatesOfOneHour() {
        for (int i = 0; i < 200; i++) {
            history.add(new History.Sample(
                    Instant.ofEpochSecond(30L * i), true, new HostUsage(100.0 * i, 75.0 * i, 40), 60.0 * i, 15.0 * i));
        }

        assertThat(history.json().size()).isEqualTo(120);
        assertThat(history.json().get(119).toString()).isEqualTo("""
                {"time":5970000,"quorum":true,"cpu":25.0,"memory":40.0,"writes":2.0,"requests":0.5}""");
    }

    @Test
    void omitsUnknownValuesAndCountersThatDecreased(@TempDir Path empty) {
        history.add(new History.Sample(Instant.ofEpochSecond(0), true, HostUsage.read(empty), 100, Double.NaN));
        history.add(new History.Sample(Instant.ofEpochSecond(30), false, HostUsage.read(empty), 50, 10));

        assertThat(history.json().toString()).isEqualTo("[{\"time\":30000,\"quorum\":false}]");
    }

    @Test
    void readsTheHostUsageFromProcfs(@TempDir Path proc) throws IOException {
        Files.writeString(proc.resolve("stat"), "cpu  10 0 10 70 10 0 0 0 5 0\ncpu0 1 2 3\n");
        Files.writeString(proc.resolve("meminfo"), "MemTotal: 1000 kB\nMemFree: 100 kB\nMemAvailable: 250 kB\n");

        assertThat(HostUsage.read(proc)).isEqualTo(new HostUsage(100, 80, 75));
    }
}
