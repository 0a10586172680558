package io.kvorum.jraft.transfer;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import io.kvorum.files.Directories;
import io.kvorum.model.linux.DiskSpace;
import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads and verifies the files of the leader's state. A partial download is kept for a while after a failure or a restart, and
 * resumes if the leader offers the same content. Thread-safe; one download runs at a time.
 */
public final class IncomingState {
    private static final Logger LOG = LoggerFactory.getLogger(IncomingState.class);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(15);

    /** The number of downloaded bytes between two syncs. One large sync at the end would stall other writers of the disk. */
    private static final long SYNC_EVERY_BYTES = 16 << 20;

    /** Waits for disk space. */
    public interface Space {
        /** Returns false if the space did not become free in time. */
        boolean await(long bytes) throws InterruptedException;
    }

    private final Path directory;
    private final Space space;
    private final ScheduledExecutorService timers;
    private final ReentrantLock downloading = new ReentrantLock();
    private final AtomicBoolean isFailing = new AtomicBoolean();
    private final AtomicLong steps = new AtomicLong();
    private long downloads;
    private long loggedNanos = System.nanoTime();

    public IncomingState(Path directory, Space space, ScheduledExecutorService timers) {
        this.directory = directory;
        this.space = space;
        this.timers = timers;
        if (Files.exists(directory)) {
            scheduleDiscard(0);
        }
    }

    /** Returns a number that grows while the leader copies its state, and while this member downloads or verifies it. */
    public long steps() {
        return steps.get();
    }

    void recordStep() {
        steps.incrementAndGet();
    }

    /** Records the outcome of a download. Returns true for the first failure since the last success. */
    boolean recordOutcome(boolean isFailure) {
        return !isFailing.getAndSet(isFailure) && isFailure;
    }

    /** Returns the complete, synced files by their names in the listing. The caller moves them. */
    Map<String, Path> download(RemoteFiles remote, LocalSnapshotMetaTable listing)
            throws IOException, InterruptedException {
        downloading.lockInterruptibly();
        long download = ++downloads;
        try {
            Map<String, Path> files = prepare(listing);
            long missing = 0;
            for (Map.Entry<String, Path> file : files.entrySet()) {
                missing += StateFiles.length(listing.getFileMeta(file.getKey()))
                        - file.getValue().toFile().length();
            }
            if (!space.await(missing)) {
                throw new IOException("this member has no space for the state; free space on its disk");
            }
            for (Map.Entry<String, Path> file : files.entrySet()) {
                LocalFileMeta expected = listing.getFileMeta(file.getKey());
                fetch(remote, file.getKey(), file.getValue(), StateFiles.length(expected));
                verify(file.getKey(), file.getValue(), expected);
            }
            return files;
        } catch (IOException e) {
            if (DiskSpace.isShortage(e)) {
                Directories.delete(directory); // the Raft log has priority for the disk space
            }
            throw e;
        } finally {
            downloading.unlock();
            scheduleDiscard(download);
        }
    }

    /** Names each download file after its content, and deletes all other files. */
    private Map<String, Path> prepare(LocalSnapshotMetaTable listing) throws IOException {
        Files.createDirectories(directory);
        Map<String, Path> files = new TreeMap<>();
        for (String name : listing.listFiles().stream().sorted().toList()) {
            LocalFileMeta file = listing.getFileMeta(name);
            String content = "%08x".formatted(Long.parseLong(file.getChecksum(), 16));
            files.put(name, directory.resolve(files.size() + "-" + StateFiles.length(file) + "-" + content));
        }
        for (String name : Directories.names(directory)) {
            if (!files.containsValue(directory.resolve(name))) {
                Files.delete(directory.resolve(name));
            }
        }
        return files;
    }

    private void fetch(RemoteFiles remote, String name, Path file, long length)
            throws IOException, InterruptedException {
        var chunkSize = new ChunkSize();
        try (var out = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            long synced = out.size();
            boolean isLast = false;
            while (!isLast) {
                long start = System.nanoTime();
                RemoteFiles.Chunk chunk = remote.read(name, out.size(), chunkSize.bytes());
                chunkSize.record(System.nanoTime() - start);
                for (ByteBuffer bytes = chunk.bytes().asReadOnlyByteBuffer(); bytes.hasRemaining(); ) {
                    out.write(bytes);
                    recordStep();
                }
                if (!chunk.isLast() && start - loggedNanos > LOG_INTERVAL.toNanos()) {
                    loggedNanos = start;
                    LOG.atInfo().addKeyValue("bytes", out.size() + "/" + length).log("receiving the leader's state");
                }
                isLast = chunk.isLast();
                if (isLast || out.size() - synced >= SYNC_EVERY_BYTES) {
                    out.force(false);
                    synced = out.size();
                }
            }
        }
    }

    private void verify(String name, Path file, LocalFileMeta expected) throws IOException {
        if (!StateFiles.describe(file, this::recordStep).equals(expected)) {
            Files.delete(file);
            throw new IOException("%s arrived with the wrong length or checksum".formatted(name));
        }
    }

    private void scheduleDiscard(long download) {
        Runnable discard = () -> Threads.start("download-cleanup", () -> discardAfter(download));
        var _ = timers.schedule(discard, OutgoingState.KEPT_FOR_RESUMPTION.toSeconds(), TimeUnit.SECONDS);
    }

    private void discardAfter(long download) {
        if (!downloading.tryLock()) {
            return;
        }
        try {
            if (download == downloads) {
                Directories.delete(directory);
            }
        } catch (IOException e) {
            LOG.atWarn().addKeyValue("directory", directory).setCause(e).log("failed to delete an unfinished download");
        } finally {
            downloading.unlock();
        }
    }
}
