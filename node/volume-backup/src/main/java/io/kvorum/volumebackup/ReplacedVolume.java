package io.kvorum.volumebackup;

import io.kvorum.client.volume.KeptVolumes;
import io.kvorum.files.Directories;
import io.kvorum.kubelet.VolumeHost;
import io.kvorum.nodestate.replaced.Origin;
import io.kvorum.nodestate.replaced.ReplacedData;
import io.kvorum.process.Command;
import io.kvorum.replication.VolumePaths;
import io.kvorum.restic.DiskReserve;
import io.kvorum.restic.job.NodeJob;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

/**
 * Hands the data that a restore has replaced to {@link ReplacedData}. Thread-safe.
 *
 * @param standard the standard storage path
 * @param replicated contains the mount points of replicated volumes
 */
record ReplacedVolume(Path standard, Path replicated, ReplacedData store) {
    private static final Duration COPY_LIMIT = Duration.ofHours(6);

    ReplacedVolume(VolumeHost host, ReplacedData store) {
        this(host.roots().standard(), VolumePaths.RUN, store);
    }

    /** Without the origin of its data, a backup after the entry's restore would take that data for a replacement. */
    static Origin originOf(NodeJob.Item item) {
        Origin origin = Origin.of(Origin.Kind.REPLACED_VOLUME, item.volume().claimKey());
        String data = Objects.requireNonNull(item.restore()).replacedOrigin();
        return data.isEmpty() ? origin : origin.with(Origin.VOLUME, KeptVolumes.describe(data));
    }

    /**
     * Repeatable. The data of a replicated volume is copied to the standard storage path, because the volume needs its space. Without
     * space for that, it stays in the volume's file system, beside the pods' directory.
     */
    void keep(Path data, Path root, Origin origin, String id) throws IOException, InterruptedException {
        if (!root.startsWith(replicated) || !copy(data, origin, id)) {
            store.keep(data, root, origin, id);
        }
    }

    private boolean copy(Path data, Origin origin, String id) throws IOException, InterruptedException {
        if (store.find(standard, origin, id).isPresent()) {
            return true;
        }
        Path partial = store.temporary(standard);
        if (!DiskReserve.STANDARD.allows(standard, VolumePasses.diskUsage(data))) {
            return false;
        }
        if (!Command.of(COPY_LIMIT, "cp", "-a", "--", data.toString(), partial.toString()).stream(_ -> {})
                .succeeded()) {
            Directories.delete(partial);
            return false;
        }
        VolumePasses.sync(partial);
        store.keep(partial, standard, origin, id);
        return true;
    }
}
