package io.kvorum.kubelet.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DiskReadingsTest {
    @Test
    void cgroupV1AndV2ProduceTheSameNames() {
        List<DiskReadings> unified = DiskReadings.ofUnified("""
            8:0 rbytes=4096 wbytes=8192 rios=1 wios=2 dbytes=0 dios=0
            7:0
            """);
        List<DiskReadings> separate = DiskReadings.ofSeparate("""
            8:0 Read 4096
            8:0 Write 8192
            8:0 Sync 12288
            Total 12288
            """, """
            8:0 Read 1
            8:0 Write 2
            Total 3
            """);

        assertThat(separate).isEqualTo(unified);
        assertThat(unified).singleElement().satisfies(disk -> {
            assertThat(disk.device()).isEqualTo("8:0");
            assertThat(disk.values())
                    .hasSize(4)
                    .containsEntry("container_fs_reads_bytes_total", 4096.0)
                    .containsEntry("container_fs_writes_total", 2.0);
        });
    }

    @Test
    void disksHaveTheHostsDeviceNames() {
        assertThat(DiskReadings.devices("""
            major minor  #blocks  name

               8        0  104857600 sda
             259        1     524288 nvme0n1p1
            """)).containsEntry("8:0", "/dev/sda").containsEntry("259:1", "/dev/nvme0n1p1");
    }
}
