package io.kvorum.volumebackup;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import io.kvorum.http.client.ServerJson;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.process.Command;
import io.kvorum.replication.VolumePaths;
import io.kvorum.restic.DiskReserve;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Keeps the data that a restore has replaced in the directory {@code .replaced} of its storage path, for seven days. It counts hours of
 * operation, so that neither a wrong clock nor a host that was off shortens the time. Without such data, it runs no task. Thread-safe.
 */
final class ReplacedData implements AutoCloseable {
    static final int HOURS = 7 * 24;

    private static final Duration COPY_LIMIT = Duration.ofHours(6);

    /** One file of the index. */
    record Entry(String directory, int hours) {}

    private final Path index;
    private final Path standardRoot;
    private @Nullable BackgroundTask task;

    /** @param standardRoot gets the data of replicated volumes, which need their space */
    ReplacedData(Path index, Path standardRoot) {
        this.index = index;
        this.standardRoot = standardRoot;
        if (Files.isDirectory(index)) {
            start();
        }
    }

    /** Moves the data away. Repeatable. The data of a replicated volume is not kept if the node has no space for it. */
    void keep(Path data, Path root, String name) throws IOException, InterruptedException {
        boolean isReplicated = root.startsWith(VolumePaths.RUN);
        Path directory = (isReplicated ? standardRoot : root).resolve(".replaced");
        Path kept = directory.resolve(name);
        if (isReplicated
                && !Files.exists(kept)
                && !DiskReserve.STANDARD.allows(existing(directory), VolumePasses.diskUsage(data))) {
            return;
        }
        Directories.createPrivate(directory);
        synchronized (this) {
            Directories.createPrivate(index);
            write(
                    index.resolve(UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8))
                            .toString()),
                    new Entry(kept.toString(), 0));
            start();
        }
        if (!isReplicated) {
            Files.move(data, kept, StandardCopyOption.ATOMIC_MOVE);
        } else if (!Files.exists(kept)) {
            copy(data, kept);
        }
        Directories.sync(directory);
    }

    private static Path existing(Path path) {
        return Files.exists(path) ? path : existing(path.resolve("..").normalize());
    }

    private static void copy(Path data, Path kept) throws IOException, InterruptedException {
        Path partial = kept.resolveSibling(".partial");
        Directories.delete(partial);
        if (!Command.of(COPY_LIMIT, "cp", "-a", "--", data.toString(), partial.toString()).stream(_ -> {})
                .succeeded()) {
            Directories.delete(partial);
            throw new IOException("failed to copy the replaced data to " + kept);
        }
        VolumePasses.sync(partial);
        Files.move(partial, kept, StandardCopyOption.ATOMIC_MOVE);
    }

    private synchronized void start() {
        if (task == null) {
            Duration hour = Duration.ofHours(1);
            task = BackgroundTask.named("replaced-volume-data")
                    .after(hour)
                    .every(hour)
                    .backoff(hour, hour)
                    .deadline(COPY_LIMIT)
                    .expecting(IOException.class)
                    .start(this::countHour);
        }
    }

    void countHour() throws IOException {
        for (String name : Files.isDirectory(index) ? Directories.names(index) : List.<String>of()) {
            Path file = index.resolve(name);
            Optional<Entry> entry = read(file);
            if (entry.isPresent() && entry.get().hours() + 1 < HOURS) {
                write(file, new Entry(entry.get().directory(), entry.get().hours() + 1));
                continue;
            }
            if (entry.isPresent()) {
                Directories.delete(Path.of(entry.get().directory()));
            }
            Files.deleteIfExists(file);
        }
        synchronized (this) {
            if (Files.isDirectory(index) && Directories.isEmpty(index)) {
                Files.delete(index);
            }
        }
    }

    /** The data of a damaged entry stays. */
    private static Optional<Entry> read(Path file) throws IOException {
        try {
            return Optional.of(ServerJson.read(Files.readAllBytes(file), Entry.class))
                    .filter(entry -> entry.directory().matches("/.*\\.replaced/[^/]+"));
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }

    private static void write(Path file, Entry entry) {
        AtomicFile.write(file, JsonMapper.shared().writeValueAsString(entry), "rw-------");
    }

    @Override
    public void close() {
        BackgroundTask running;
        synchronized (this) {
            running = task;
        }
        if (running != null) {
            running.close();
        }
    }
}
