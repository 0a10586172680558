package io.kvorum.kubelet.cgroup;

import static io.kvorum.kubelet.linux.CgroupDriver.CGROUPFS;
import static io.kvorum.kubelet.linux.CgroupDriver.SYSTEMD;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.kubelet.linux.CgroupDriver;
import io.kvorum.kubelet.linux.Cgroups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CgroupDriverSelectionTest {
    @TempDir
    private Path root;

    private CgroupDriver select(boolean hasSystemd, Optional<CgroupDriver> configured) {
        return CgroupDriverSelection.select(new Cgroups(root), hasSystemd, configured);
    }

    private void setPopulated(String cgroup, int populated) throws IOException {
        Files.writeString(
                Files.createDirectories(root.resolve(cgroup)).resolve("cgroup.events"),
                "populated %d\nfrozen 0\n".formatted(populated));
    }

    @Test
    void systemdIsTheDefaultOnlyWithSystemdAndCgroupV2() throws IOException {
        assertThat(select(true, Optional.of(SYSTEMD))).isEqualTo(CGROUPFS);

        Files.createFile(root.resolve("cgroup.controllers"));
        assertThat(select(true, Optional.empty())).isEqualTo(SYSTEMD);
        assertThat(select(true, Optional.of(CGROUPFS))).isEqualTo(CGROUPFS);
        assertThat(select(false, Optional.empty())).isEqualTo(CGROUPFS);
    }

    @Test
    void runningPodsKeepTheirCgroupDriver() throws IOException {
        Files.createFile(root.resolve("cgroup.controllers"));

        setPopulated("kubepods", 1);
        assertThat(select(true, Optional.empty())).isEqualTo(CGROUPFS);

        setPopulated("kubepods", 0);
        assertThat(select(true, Optional.empty())).isEqualTo(SYSTEMD);

        setPopulated("kubepods.slice", 1);
        assertThat(select(true, Optional.of(CGROUPFS))).isEqualTo(SYSTEMD);
    }
}
