package io.kvorum.jraft.storage;

import io.kvorum.jraft.log.DiskFullListener;
import io.kvorum.jraft.time.Deadline;
import io.kvorum.model.linux.DiskSpace;
import io.kvorum.model.task.BackgroundTask;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles a full disk: appends wait for free space, and the member rejects proposals and gives up leadership. A small amount of space is
 * reserved for the Raft vote, because JRaft stops permanently if it cannot write the vote. Thread-safe.
 */
public final class DiskSpaceGuard implements DiskFullListener {
    private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceGuard.class);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration STATE_WAIT = Duration.ofMinutes(1);
    private static final int RESERVE_BYTES = 1 << 20;
    private static final long SNAPSHOT_BYTES = 4L << 20;
    private static final long VOTE_BYTES = 256L << 10;

    private final Path directory;
    private final Path reserve;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Runnable onShortage;
    private volatile @Nullable FileStore disk;
    private volatile @Nullable String shortage;
    private volatile @Nullable String voteTrouble;
    private volatile @Nullable String stateTrouble;
    private volatile boolean isVoteOutOfSpace;
    private volatile boolean isStateShortageLogged;
    private volatile @Nullable BackgroundTask voteRetry;
    private volatile Runnable retry = () -> {};

    /** @param onShortage must not block */
    public DiskSpaceGuard(Path directory, Runnable onShortage) {
        this.directory = directory;
        this.reserve = directory.resolve("reserve");
        this.onShortage = onShortage;
    }

    /** Writes the reserve file unless it is complete. Returns false if the disk has no space for it. */
    public boolean keepReserve() {
        try {
            if (!Files.exists(reserve) || Files.size(reserve) < RESERVE_BYTES) {
                Files.write(reserve, new byte[RESERVE_BYTES]);
            }
        } catch (IOException e) {
            if (DiskSpace.isShortage(e)) {
                return false;
            }
            LOG.atWarn().addKeyValue("file", reserve).setCause(e).log("failed to create the disk space reserve file");
        }
        return true;
    }

    /** The reason why proposals are rejected; empty while they are accepted. */
    public Optional<String> shortage() {
        return Optional.ofNullable(shortage);
    }

    /** A disk problem that an operator must fix; empty if there is none. */
    public Optional<String> trouble() {
        return shortage().or(() -> Optional.ofNullable(voteTrouble)).or(() -> Optional.ofNullable(stateTrouble));
    }

    /** Calls back periodically while the term and vote cannot be written. */
    void whenVoteIsRetried(Runnable callback) {
        retry = callback;
    }

    void voteWritten() {
        voteTrouble = null;
        isVoteOutOfSpace = false;
        cancelVoteRetry();
    }

    void voteNotWritten(Path file, IOException failure) {
        isVoteOutOfSpace = DiskSpace.isShortage(failure);
        if (voteTrouble == null) {
            LOG.atError()
                    .addKeyValue("file", file)
                    .addKeyValue("reason", failure.getMessage())
                    .log("failed to persist the Raft vote; this member cannot vote or lead until the write succeeds");
            voteRetry = BackgroundTask.named("raft-vote-retry")
                    .after(RETRY)
                    .every(RETRY)
                    .uninterruptible()
                    .start(() -> retry.run());
            if (closed.getCount() == 0) {
                cancelVoteRetry();
            }
        }
        voteTrouble =
                "%s cannot be written (%s): this member cannot vote or lead until the write succeeds; check its disk"
                        .formatted(file, failure.getMessage());
    }

    private void cancelVoteRetry() {
        BackgroundTask task = voteRetry;
        if (task != null) {
            task.cancel();
        }
    }

    @Override
    public boolean waitForSpace(IOException failure) {
        try {
            do {
                reportShortage(failure);
                if (closed.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
                    return false;
                }
            } while (!keepReserve()); // entries must not use the space that is reserved for votes
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void reportShortage(IOException failure) {
        if (shortage == null) {
            shortage = "the disk of %s is full; free some space, and this member resumes automatically"
                    .formatted(directory);
            LOG.atError()
                    .addKeyValue("folder", directory)
                    .addKeyValue("reason", failure.getMessage())
                    .log("no disk space for the Raft log; waiting for free space");
            onShortage.run();
        }
    }

    @Override
    public void spaceAgain() {
        shortage = null;
        LOG.atInfo().addKeyValue("folder", directory).log("disk space for the Raft log is available again");
        keepReserve();
    }

    public boolean isSpaceForSnapshot() {
        return shortage == null && usable() > SNAPSHOT_BYTES;
    }

    /** Waits until the leader's snapshot fits on the disk alongside this member's state. Returns false on timeout. */
    public boolean awaitSpaceForState(long bytes) throws InterruptedException {
        try {
            return awaitFreeSpace(bytes, Deadline.in(STATE_WAIT));
        } finally {
            stateTrouble = null; // the leader may not offer its state again
        }
    }

    private boolean awaitFreeSpace(long bytes, Deadline end) throws InterruptedException {
        while (usable() < bytes + SNAPSHOT_BYTES) {
            if (!isStateShortageLogged) {
                isStateShortageLogged = true;
                LOG.atError()
                        .addKeyValue("folder", directory)
                        .addKeyValue("bytes", bytes)
                        .addKeyValue("bytes-left", usable())
                        .log("the leader's snapshot does not fit on the disk; free some space");
            }
            stateTrouble =
                    ("the disk of %s has %d MiB free and the leader's snapshot needs %d MiB; free some space, and "
                                    + "this member resumes automatically")
                            .formatted(directory, usable() >> 20, (bytes + SNAPSHOT_BYTES) >> 20);
            if (end.isOver() || closed.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
                return false;
            }
        }
        isStateShortageLogged = false;
        return true;
    }

    /** Frees disk space before the term and vote are persisted. */
    void makeSpaceForVote() {
        if (isVoteOutOfSpace || usable() < VOTE_BYTES) {
            try {
                Files.deleteIfExists(reserve);
            } catch (IOException e) {
                LOG.atWarn().setCause(e).log("failed to release the disk space reserve");
            }
        }
    }

    public long usable() {
        try {
            FileStore known = disk;
            if (known == null) {
                known = Files.getFileStore(directory); // parses the mount table
                disk = known;
            }
            return DiskSpace.freeBytes(known);
        } catch (IOException e) {
            return Long.MAX_VALUE; // the write will report the problem
        }
    }

    public void close() {
        closed.countDown();
        cancelVoteRetry();
    }
}
