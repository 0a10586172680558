package io.kvorum.kubelet.volume;

import java.nio.file.Path;

/** The host path of a pod's volume; {@code readOnly} overrides the mounts of all containers. */
public record PreparedVolume(Path path, boolean readOnly) {}
