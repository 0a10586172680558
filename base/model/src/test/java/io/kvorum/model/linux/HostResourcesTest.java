package io.kvorum.model.linux;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostResourcesTest {
    @TempDir
    Path root;

    private HostResources host;

    @BeforeEach
    void createHost() throws IOException {
        host = new HostResources(root.resolve("proc"), root.resolve("cgroup"));
        write("proc/meminfo", "MemTotal: 8 kB\nMemAvailable: 6 kB");
        write("proc/loadavg", "0.10 0.20 0.30 2/345 6789");
        write("proc/sys/kernel/pid_max", "4194304");
        write("proc/sys/kernel/threads-max", "15000");
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Files.writeString(root.resolve(name), text + "\n");
    }

    @Test
    void aCgroupWithoutLimitsLeavesTheLowestLimitOfTheKernel() throws IOException {
        write("cgroup/pids.max", "max");
        write("cgroup/memory/memory.limit_in_bytes", "9223372036854771712");

        assertThat(host.maxTasks()).isEqualTo(15_000);
        assertThat(host.tasks()).isEqualTo(345);
        assertThat(host.memoryBytes()).isEqualTo(8192);
        assertThat(host.availableBytes()).contains(6144L);
    }

    @ParameterizedTest
    @CsvSource({
        "., ., memory.max, memory.current, inactive_file",
        "pids, memory, memory.limit_in_bytes, memory.usage_in_bytes, total_inactive_file"
    })
    void theLimitsOfAContainerApply(String pids, String memory, String limit, String usage, String inactive)
            throws IOException {
        write("cgroup/%s/pids.max".formatted(pids), "1500");
        write("cgroup/%s/pids.current".formatted(pids), "200");
        write("cgroup/%s/%s".formatted(memory, limit), "4000");
        write("cgroup/%s/%s".formatted(memory, usage), "3500");
        write("cgroup/%s/memory.stat".formatted(memory), "anon 1\n%s 500".formatted(inactive));

        assertThat(host.maxTasks()).isEqualTo(1500);
        assertThat(host.tasks()).isEqualTo(200);
        assertThat(host.memoryBytes()).isEqualTo(4000);
        assertThat(host.availableBytes()).contains(1000L);
    }

    @Test
    void theFilesOfThisHostAreReadable() {
        assertThat(HostResources.LOCAL.tasks()).isBetween(2L, HostResources.LOCAL.maxTasks());
        assertThat(HostResources.LOCAL.maxTasks()).isGreaterThan(100);
    }
}
