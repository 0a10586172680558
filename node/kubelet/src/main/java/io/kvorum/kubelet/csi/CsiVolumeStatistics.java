package io.kvorum.kubelet.csi;

import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.csi.CsiNodeClient.Ability;
import io.kvorum.kubelet.csi.CsiNodeClient.Report;
import io.kvorum.kubelet.csi.CsiPaths.InPod;
import io.kvorum.kubelet.plugin.PluginFailed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gets the statistics of this node's CSI volumes from their drivers. Thread-safe; may block for seconds. */
public final class CsiVolumeStatistics {
    private static final Logger LOG = LoggerFactory.getLogger(CsiVolumeStatistics.class);

    private final CsiPaths directories;
    private final CsiDrivers drivers;

    public CsiVolumeStatistics(NodePaths paths, CsiDrivers drivers) {
        this.directories = new CsiPaths(paths);
        this.drivers = drivers;
    }

    /** The usage of the volume in this directory; empty if it is not a CSI volume or the driver does not report it. */
    public Optional<VolumeStatistics> of(Path directory) {
        return directories
                .at(directory)
                .flatMap(volume -> ask(volume, Ability.TELL_STATISTICS))
                .map(Report::statistics)
                .filter(statistics -> statistics.bytes().isPresent());
    }

    /** The abnormal conditions that drivers report for a pod's volumes, by volume name. */
    public SortedMap<String, String> troubles(String podUid) {
        SortedMap<String, String> troubles = new TreeMap<>();
        try {
            for (InPod volume : directories.ofPod(podUid)) {
                ask(volume, Ability.TELL_CONDITION)
                        .flatMap(Report::trouble)
                        .ifPresent(trouble -> troubles.put(volume.volume(), trouble));
            }
        } catch (IOException failure) {
            silent(podUid, failure);
        }
        return troubles;
    }

    private Optional<Report> ask(InPod volume, Ability needed) {
        try {
            Optional<VolumeRecord> record = VolumeRecord.in(directories.of(volume));
            Optional<CsiNodeClient> driver = record.flatMap(each -> drivers.find(each.driver()));
            return driver.isEmpty()
                    ? Optional.empty()
                    : driver.get()
                            .report(
                                    record.get().handle(),
                                    directories.target(volume),
                                    staging(volume, record.get()),
                                    needed);
        } catch (IOException | UncheckedIOException | PluginFailed failure) {
            silent(volume.volume(), failure);
            return Optional.empty();
        }
    }

    private Optional<Path> staging(InPod volume, VolumeRecord record) {
        return record.isInline()
                ? Optional.empty()
                : Optional.of(directories.staging(volume, record.driver(), record.handle()));
    }

    private static void silent(String volume, Exception failure) {
        LOG.atDebug()
                .addKeyValue("volume", volume)
                .addKeyValue("why", failure.getMessage())
                .log("failed to get volume statistics from a CSI driver");
    }
}
