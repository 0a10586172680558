package io.kvorum.kubelet.volume;

import java.nio.file.Path;

/**
 * The host path of a pod's volume.
 *
 * @param readOnly overrides the mounts of all containers
 * @param isRelabelled true if the runtime gives its files the pod's SELinux label. Files that the host or other nodes use keep theirs.
 */
public record PreparedVolume(Path path, boolean readOnly, boolean isRelabelled) {}
