package io.kvorum.kubelet.csi;

import java.io.IOException;
import java.nio.file.Path;

/** A volume's record that says nothing any more, as a power cut leaves what K3s wrote. */
final class DamagedRecord extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedRecord(Path file) {
        super("%s does not identify its volume; delete it once nothing is mounted there".formatted(file));
    }
}
