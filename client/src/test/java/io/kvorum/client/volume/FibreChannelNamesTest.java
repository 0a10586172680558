package io.kvorum.client.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.FCVolumeSourceBuilder;
import org.junit.jupiter.api.Test;

class FibreChannelNamesTest {
    @Test
    void diskNameMatchesUdevForEveryNotationInTheVolume() {
        assertThat(FibreChannelNames.of(new FCVolumeSourceBuilder()
                        .withTargetWWNs("50060E801049CFD1", "0x50060e801049cfd1", "500a0982991b8dc5")
                        .withLun(1)
                        .build()))
                .containsExactly("fc-0x50060e801049cfd1-lun-1", "fc-0x500a0982991b8dc5-lun-1");
        assertThat(FibreChannelNames.of(new FCVolumeSourceBuilder()
                        .withWwids("3600508b400105e210000900000490000", "SQEMU  disk 7")
                        .build()))
                .containsExactly("scsi-3600508b400105e210000900000490000", "scsi-SQEMU_disk_7");
        assertThat(FibreChannelNames.of(new FCVolumeSourceBuilder().build())).isEmpty();
    }
}
