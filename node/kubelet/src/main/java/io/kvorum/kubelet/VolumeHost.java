package io.kvorum.kubelet;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.cri.CriClient;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.linux.CgroupDriver;
import io.kvorum.kubelet.probe.ProbePauses;
import io.kvorum.kubelet.volume.LocalPathRoots;
import io.kvorum.model.linux.DiskThresholds;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The parts of the kubelet that backups and restores of volumes use.
 *
 * @param pods this node's pods; empty until the kubelet runs them
 */
public record VolumeHost(
        NodePaths paths,
        LocalPathRoots roots,
        Supplier<Optional<List<Pod>>> pods,
        CriClient cri,
        CgroupDriver cgroupDriver,
        ProbePauses probes,
        DiskThresholds disk) {}
