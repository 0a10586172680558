package io.kvorum.kubelet.iscsi;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ISCSIVolumeSource;
import io.fabric8.kubernetes.api.model.ISCSIVolumeSourceBuilder;
import io.kvorum.kubelet.config.NodePaths;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IscsiDisksInUseTest {
    private static final String ORDERS = "iqn.2026-12.nas:orders";

    @TempDir
    Path directory;

    @Test
    void aDiskIsInUseUntilEveryPodHasReleasedItsTarget() throws IOException {
        IscsiDisksInUse disks =
                new IscsiDisksInUse(new NodePaths(directory, directory, directory, directory, directory));
        disks.add("a", disk(1));
        disks.add("a", disk(2));
        disks.add("b", disk(1));
        assertThat(disks.targets("a")).containsExactly(ORDERS);
        assertThat(disks.luns("a", ORDERS)).containsExactly(1, 2);
        assertThat(disks.names())
                .containsExactly("kubernetes.io/iscsi/" + ORDERS + ":1", "kubernetes.io/iscsi/" + ORDERS + ":2");

        disks.remove("a", ORDERS);
        assertThat(disks.names()).containsExactly("kubernetes.io/iscsi/" + ORDERS + ":1");
        disks.remove("b", ORDERS);
        assertThat(disks.names()).isEmpty();
    }

    private static IscsiDisk disk(int lun) {
        ISCSIVolumeSource source = new ISCSIVolumeSourceBuilder()
                .withTargetPortal("192.0.2.7")
                .withIqn(ORDERS)
                .withLun(lun)
                .build();
        return IscsiDisk.of(source, "shop");
    }
}
