package io.kvorum.drbd;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.replication.DeviceState;
import io.kvorum.replication.DeviceState.Disk;
import io.kvorum.replication.DeviceState.Link;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KernelFilesTest {
    @Test
    void frozenResynchronizingAndUnconfiguredDevicesAreRead() {
        var devices = DeviceStatus.parse("""
                version: 8.4.11 (api:1/proto:86-101)
                 1: cs:Unconfigured
                17000: cs:StandAlone ro:Primary/Unknown ds:UpToDate/DUnknown   s-----
                    ns:0 nr:0 dw:4 dr:0 al:8 bm:0 lo:0 pe:0 ua:0 ap:1 ep:1 wo:f oos:0
                17001: cs:SyncTarget ro:Secondary/Primary ds:Inconsistent/UpToDate C r-----
                    ns:0 nr:178176 dw:178176 dr:0 al:8 bm:0 lo:1 pe:2 ua:0 ap:3 ep:1 wo:f oos:4
                \t[============>.......] sync'ed: 68.8% (83776/261952)K
                """);

        assertThat(devices)
                .isEqualTo(Map.of(
                        17_000,
                                new DeviceStatus(
                                        new DeviceState(
                                                Link.STANDALONE, true, false, Disk.UP_TO_DATE, Disk.UNKNOWN, true),
                                        0,
                                        0,
                                        true),
                        17_001,
                                new DeviceStatus(
                                        new DeviceState(
                                                Link.RESYNCHRONIZING,
                                                false,
                                                true,
                                                Disk.INCONSISTENT,
                                                Disk.UP_TO_DATE,
                                                false),
                                        68,
                                        4096,
                                        false)));
    }

    @Test
    void drbd9InCompatibilityModeIsRecognizedAndItsCountersShowNoHungRequest() {
        String device = """
                17000: cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C r-----
                    ns:0 nr:0 dw:4 dr:0 al:8 bm:0 lo:0 pe:0 ua:0 ap:1 ep:1 wo:f oos:0
                """;
        String real = "version: 8.4.11 (api:1/proto:86-101)\nsrcversion: 1234\n" + device;

        assertThat(DrbdModule.untestedVersion(real)).isEmpty();
        assertThat(DeviceStatus.parse(real).get(17_000).hasIdleRequests()).isTrue();
        for (String core : List.of(" core: 9.3.1\n", " (core: 9.3.1)\n", "\ncore: 9.3.1 (api:2)\n")) {
            String compatible = "version: 8.4.11 (api:1/proto:86-101)" + core + device;
            assertThat(DrbdModule.untestedVersion(compatible)).contains("9.3.1");
            assertThat(DeviceStatus.parse(compatible).get(17_000).hasIdleRequests())
                    .isFalse();
        }
    }

    @Test
    void aContainerThatOnlySeesTheHostsMountsIsNoUser() {
        var mounts = new DeviceUsers(17_000).parse("""
                1 0 147:17000 / /host/run/kvorum-volumes/mounts/17000 rw - ext4 /dev/drbd17000 rw
                2 0 147:17000 /data/a /host/var/lib/kubelet/pods/1/volume-subpaths/data/db/0 rw - ext4 /dev/drbd17000 rw
                3 0 147:17000 /data /var/lib/db rw - ext4 /dev/drbd17000 rw
                4 0 147:17001 /data /147:17000 rw - ext4 /dev/drbd17001 rw
                """);

        assertThat(mounts)
                .filteredOn(DeviceUsers.Mount::isContainerVolume)
                .extracting(DeviceUsers.Mount::point)
                .containsExactly("/var/lib/db");
    }
}
