package io.kvorum.kubelet.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetricsTextTest {
    @TempDir
    Path cgroups;

    @Test
    void theSamplesOfAFamilyAreGroupedUnderItsType() {
        MetricsText text = new MetricsText()
                .add("pod_cpu_usage_seconds_total", new TreeMap<>(Map.of("pod", "x")), 1.5)
                .add("a", new TreeMap<>(), 3_000_000_000.0)
                .add("pod_cpu_usage_seconds_total", new TreeMap<>(Map.of("pod", "\"y\"", "container", "c")), 2);
        assertThat(text).hasToString("""
            # TYPE a untyped
            a 3000000000
            # HELP pod_cpu_usage_seconds_total CPU time of a pod's containers.
            # TYPE pod_cpu_usage_seconds_total counter
            pod_cpu_usage_seconds_total{pod="x"} 1.5
            pod_cpu_usage_seconds_total{container="c",pod="\\"y\\""} 2
            """);
    }

    @Test
    void cgroupV1AndV2ProduceTheSameNames() throws IOException {
        write("cgroup.controllers", "cpu memory");
        write("pod/cpu.stat", "usage_usec 2000000\nnr_periods 5\nnr_throttled 2\nthrottled_usec 500000\n");
        write("pod/memory.stat", "anon 100\nfile 50\ninactive_file 30\n");
        write("pod/memory.current", "170\n");
        write("pod/memory.max", "max\n");
        Map<String, Double> two = new CgroupReadings(cgroups).of("/pod");

        Files.delete(cgroups.resolve("cgroup.controllers"));
        write("cpuacct/pod/cpuacct.usage", "2000000000\n");
        write("cpu/pod/cpu.stat", "nr_periods 5\nnr_throttled 2\nthrottled_time 500000000\n");
        write("memory/pod/memory.stat", "total_rss 100\ntotal_cache 50\ntotal_inactive_file 30\n");
        write("memory/pod/memory.usage_in_bytes", "170\n");
        write("memory/pod/memory.limit_in_bytes", "9223372036854771712\n");
        Map<String, Double> one = new CgroupReadings(cgroups).of("/pod");

        assertThat(one)
                .isEqualTo(two)
                .containsEntry("container_cpu_usage_seconds_total", 2.0)
                .containsEntry("container_cpu_cfs_throttled_periods_total", 2.0)
                .containsEntry("container_memory_rss", 100.0)
                .containsEntry("container_memory_working_set_bytes", 140.0)
                .containsEntry("container_spec_memory_limit_bytes", 0.0);
    }

    @Test
    void loopbackIsExcludedFromNetworkMetrics() {
        assertThat(NetworkReadings.parse("""
            Inter-|   Receive                                                |  Transmit
             face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed
                lo:     900      9    0    0    0     0          0         0      900       9    0    0    0     0       0          0
              eth0:    1000     10    1    2    0     0          0         0     2000      20    3    4    0     0       0          0
            """)).singleElement().satisfies(reading -> {
            assertThat(reading.device()).isEqualTo("eth0");
            assertThat(reading.values())
                    .containsEntry("container_network_receive_bytes_total", 1000.0)
                    .containsEntry("container_network_transmit_bytes_total", 2000.0)
                    .containsEntry("container_network_transmit_packets_dropped_total", 4.0);
        });
    }

    private void write(String file, String text) throws IOException {
        Path path = cgroups.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text);
    }
}
