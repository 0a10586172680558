package io.kvorum.kubelet.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CgroupPressureTest {
    @Test
    void theTotalsOfCgroupV2BecomeSeconds(@TempDir Path root) throws IOException {
        Files.writeString(root.resolve("cgroup.controllers"), "io");
        Files.writeString(
                root.resolve("io.pressure"),
                "some avg10=0.00 avg60=0.10 avg300=0.00 total=2000000\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=1000000\n");

        assertThat(new CgroupReadings(root).of("/"))
                .hasSize(2)
                .containsEntry("container_pressure_io_waiting_seconds_total", 2.0)
                .containsEntry("container_pressure_io_stalled_seconds_total", 1.0);
    }
}
