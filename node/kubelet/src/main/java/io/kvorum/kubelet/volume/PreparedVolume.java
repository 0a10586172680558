package io.kvorum.kubelet.volume;

import java.nio.file.Path;

/** Where a pod's volume is on this machine; {@code readOnly} holds for every container, whatever its mount says. */
public record PreparedVolume(Path path, boolean readOnly) {}
