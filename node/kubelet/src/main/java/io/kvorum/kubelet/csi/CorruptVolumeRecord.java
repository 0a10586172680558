package io.kvorum.kubelet.csi;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown when a volume record is empty or corrupt. A power failure can leave a record that K3s wrote in this state. */
final class CorruptVolumeRecord extends IOException {
    private static final long serialVersionUID = 1L;

    CorruptVolumeRecord(Path file) {
        super("%s does not identify its volume; delete it once nothing is mounted there".formatted(file));
    }
}
