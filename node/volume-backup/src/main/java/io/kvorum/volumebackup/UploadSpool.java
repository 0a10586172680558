package io.kvorum.volumebackup;

import io.kvorum.model.linux.DiskThresholds;
import io.kvorum.restic.DiskCalls;
import io.kvorum.restic.DiskReserve;
import io.kvorum.restic.RepositoryFiles;
import io.kvorum.restic.Restic;
import io.kvorum.restic.Subtree;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The repository of a final pass. It keeps uploads on the local disk until {@link #flush}, so that no pod waits for a slow target. It
 * also reports when restic reads the volume: restic lists the index just before, and writes the snapshot just after. Thread-safe.
 */
final class UploadSpool extends Subtree {
    /** The listener for the time in which restic reads the volume. Restic waits for it. */
    interface Reading {
        void begins() throws IOException;

        void ends() throws IOException;
    }

    private final Path directory;
    private final DiskReserve reserve;
    private final Reading reading;
    private final DiskCalls disk = new DiskCalls();
    /** In the order of arrival, so that no index reaches the target before its packs. */
    private final Queue<String> names = new ConcurrentLinkedQueue<>();

    UploadSpool(Restic restic, DiskThresholds thresholds, Reading reading) {
        super(restic.files(), "");
        this.directory = restic.scratch();
        this.reserve = DiskReserve.STANDARD.above(thresholds);
        this.reading = reading;
    }

    @Override
    public List<RepositoryFiles.Entry> list(String type) throws IOException {
        List<RepositoryFiles.Entry> entries = super.list(type);
        if (type.equals("index")) {
            reading.begins();
        }
        return entries;
    }

    @Override
    public void write(String name, long length, InputStream content) throws IOException {
        if (name.startsWith("snapshots/")) {
            reading.ends();
        }
        if (name.startsWith("locks/")
                || (name.startsWith("data/")
                        && (!reserve.allows(directory, length) || reserve.startsImageGc(directory, length)))) {
            super.write(name, length, content);
        } else {
            disk.call(
                    Duration.ofMinutes(5), () -> Files.copy(content, file(name), StandardCopyOption.REPLACE_EXISTING));
            names.add(name);
        }
    }

    void flush() throws IOException {
        for (String name : new LinkedHashSet<>(names)) {
            try {
                upload(name);
            } catch (IOException _) { // The server may have closed an idle connection.
                upload(name);
            }
            Files.delete(file(name));
        }
    }

    private void upload(String name) throws IOException {
        try (InputStream content = Files.newInputStream(file(name))) {
            super.write(name, Files.size(file(name)), content);
        }
    }

    private Path file(String name) {
        return directory.resolve(name.replace('/', '-'));
    }
}
