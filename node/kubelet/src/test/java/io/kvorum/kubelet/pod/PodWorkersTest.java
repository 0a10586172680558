package io.kvorum.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.kvorum.kubelet.volume.VolumeFixture;
import org.junit.jupiter.api.Test;

class PodWorkersTest {
    @Test
    void aPodWithPossiblyRemoteFilesDoesNotUseAVirtualThread() {
        assertThat(isVirtual(volume().withNewEmptyDir().endEmptyDir())).isTrue();

        assertThat(isVirtual(volume().withNewHostPath("/mnt/share", "Directory")))
                .isFalse();
        assertThat(isVirtual(volume().withNewPersistentVolumeClaim("orders", false)))
                .isFalse();
        assertThat(isVirtual(volume().withNewNfs("/orders", false, "nas"))).isFalse();
        assertThat(isVirtual(volume().withNewIscsi().endIscsi())).isFalse();
        assertThat(isVirtual(volume().withNewFc().endFc())).isFalse();
    }

    private static VolumeBuilder volume() {
        return VolumeFixture.volume();
    }

    private static boolean isVirtual(VolumeBuilder volume) {
        Volume built = volume.build();
        return !PodWorkers.needsPlatformThread(VolumeFixture.pod(built).build());
    }
}
