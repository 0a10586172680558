package io.kvorum.kubelet.csi;

import java.io.IOException;
import java.nio.file.Path;

/** A volume record is empty or corrupt, as a power failure can leave one that K3s wrote. */
final class CorruptVolumeRecord extends IOException {
    private static final long serialVersionUID = 1L;

    CorruptVolumeRecord(Path file) {
        super("%s does not identify its volume; delete it once nothing is mounted there".formatted(file));
    }
}
