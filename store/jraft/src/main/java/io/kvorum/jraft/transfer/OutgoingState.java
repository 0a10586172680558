package io.kvorum.jraft.transfer;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import io.kvorum.files.Directories;
import io.kvorum.model.linux.DiskSpace;
import io.kvorum.model.task.Threads;
import io.kvorum.raft.LogPosition;
import io.kvorum.raft.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Copies the state for members that need it, on a dedicated thread. Receivers share a copy, which is kept for a while after a failed
 * transfer so that the transfer can resume. Thread-safe; only the constructor waits for the disk.
 */
public final class OutgoingState {
    private static final Logger LOG = LoggerFactory.getLogger(OutgoingState.class);
    static final Duration KEPT_FOR_RESUMPTION = Duration.ofMinutes(5);

    /** The free space that a copy must leave for the log. */
    private static final long RESERVED_BYTES = 16 << 20;

    private final Path directory;
    private final StateMachine machine;
    private final ScheduledExecutorService timers;
    /** True from a failed copy until the next successful one. The leader retries, and only the first failure is an error. */
    private final AtomicBoolean isFailing = new AtomicBoolean();

    private @Nullable Copy newest;
    private int copies;

    /** Deletes the copies that an earlier process left in the directory. */
    public OutgoingState(Path directory, StateMachine machine, ScheduledExecutorService timers) throws IOException {
        this.directory = directory;
        this.machine = machine;
        this.timers = timers;
        Directories.delete(directory);
    }

    /** Returns true while a copy is being sent or is kept for resumption. A newer snapshot would make that copy unusable. */
    public synchronized boolean hasCopy() {
        return newest != null && !newest.files.isCompletedExceptionally();
    }

    /** Returns a copy, possibly unfinished, that includes the entry with this index. The caller releases it. */
    synchronized Copy acquire(long index) {
        Copy copy = newest;
        if (copy == null || copy.includedIndex < index || copy.files.isCompletedExceptionally()) {
            Copy replaced = copy;
            copy = new Copy(directory.resolve(Integer.toString(++copies)), index);
            newest = copy;
            if (replaced != null) {
                replaced.deleteIfUnused(replaced.releases);
            }
            Threads.startPlatform("state-copy", copy::make);
        }
        copy.users++;
        return copy;
    }

    /** One copy of the state. Its counters are guarded by the enclosing object. */
    final class Copy {
        private final Path path;
        private final CompletableFuture<Map<String, LocalFileMeta>> files = new CompletableFuture<>();
        private volatile long includedIndex;
        private int users;
        private int releases;

        private Copy(Path path, long includedIndex) {
            this.path = path;
            this.includedIndex = includedIndex;
        }

        Path path() {
            return path;
        }

        /** Completes with the files by their relative names. */
        CompletableFuture<Map<String, LocalFileMeta>> files() {
            return files;
        }

        private void make() {
            try {
                Path state = Files.createDirectories(StateFiles.state(path));
                long needed = machine.stateBytes() + RESERVED_BYTES;
                if (machine.stateBytes() > 0 && DiskSpace.freeBytes(state) < needed) {
                    throw new IOException("the copy needs %d MiB; free some disk space".formatted(needed >> 20));
                }
                LogPosition position = machine.saveSnapshot(state);
                includedIndex = Math.max(includedIndex, position.index());
                StateFiles.writePosition(path, position);
                StateFiles.writeMark(path);
                files.complete(describeFiles());
                isFailing.set(false);
            } catch (IOException | RuntimeException e) { // top of the thread
                LOG.atLevel(isFailing.getAndSet(true) ? Level.DEBUG : Level.ERROR)
                        .addKeyValue("directory", path)
                        .addKeyValue("reason", e.getMessage())
                        .log("failed to copy the state for a member that needs it");
                delete();
                files.completeExceptionally(e);
            }
        }

        private Map<String, LocalFileMeta> describeFiles() throws IOException {
            Map<String, LocalFileMeta> described = new TreeMap<>();
            try (Stream<Path> all = Files.walk(path)) {
                for (Path file : all.filter(Files::isRegularFile).toList()) {
                    described.put(path.relativize(file).toString(), StateFiles.describe(file));
                }
            }
            return described;
        }

        /** @param isDelivered true if the receiver has read all of it */
        void release(boolean isDelivered) {
            synchronized (OutgoingState.this) {
                users--;
                int release = ++releases;
                if (isDelivered || newest != this) {
                    deleteIfUnused(release);
                } else {
                    var _ = timers.schedule(
                            () -> deleteIfUnused(release), KEPT_FOR_RESUMPTION.toSeconds(), TimeUnit.SECONDS);
                }
            }
        }

        private void deleteIfUnused(int release) {
            synchronized (OutgoingState.this) {
                if (users == 0 && release == releases) {
                    newest = newest == this ? null : newest;
                    var _ = files.thenRunAsync(this::delete, work -> Threads.start("state-copy-cleanup", work));
                }
            }
        }

        private void delete() {
            try {
                Directories.delete(path);
            } catch (IOException e) {
                LOG.atWarn().addKeyValue("directory", path).setCause(e).log("failed to delete a copy of the state");
            }
        }
    }
}
