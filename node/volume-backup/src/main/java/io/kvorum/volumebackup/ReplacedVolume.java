package io.kvorum.volumebackup;

import io.kvorum.files.Directories;
import io.kvorum.kubelet.VolumeHost;
import io.kvorum.nodestate.replaced.Origin;
import io.kvorum.nodestate.replaced.ReplacedData;
import io.kvorum.process.Command;
import io.kvorum.replication.VolumePaths;
import io.kvorum.restic.DiskReserve;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Hands the data that a restore has replaced to {@link ReplacedData}. Thread-safe. */
record ReplacedVolume(VolumeHost host, ReplacedData store) {
    private static final Duration COPY_LIMIT = Duration.ofHours(6);

    /** Repeatable. The data of a replicated volume is copied to the standard storage path, because the volume needs its space. */
    void keep(Path data, Path root, Origin origin, String id) throws IOException, InterruptedException {
        if (!root.startsWith(VolumePaths.RUN)) {
            store.keep(data, root, origin, id);
            return;
        }
        Path standard = host.roots().standard();
        Path partial = store.temporary(standard);
        if (store.find(standard, origin, id).isPresent()
                || !DiskReserve.STANDARD.allows(standard, VolumePasses.diskUsage(data))) {
            return;
        }
        if (!Command.of(COPY_LIMIT, "cp", "-a", "--", data.toString(), partial.toString()).stream(_ -> {})
                .succeeded()) {
            Directories.delete(partial);
            throw new IOException("failed to copy the replaced data to " + standard);
        }
        VolumePasses.sync(partial);
        store.keep(partial, standard, origin, id);
    }
}
