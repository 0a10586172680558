package io.kvorum.backups;

import static io.kvorum.backups.storage.BackupTarget.PEERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.backups.storage.BandwidthLimit;
import io.kvorum.backups.storage.DirectoryFiles;
import io.kvorum.model.task.Threads;
import io.kvorum.restic.Restic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
class SharedCopiesTest {
    private static final BackupTarget DISK = new BackupTarget("/mnt/usb");
    private static final BackupTarget BUCKET = new BackupTarget("s3");
    private static final List<BackupTarget> ALL = List.of(BUCKET, DISK, PEERS);

    @TempDir
    private Path directory;

    private final SharedCopies copies = new SharedCopies(ALL, List.of(), Duration.ofHours(1));

    @Test
    void noTargetWaitsForAFartherOneToCopy() throws InterruptedException {
        copies.awaitNearer(PEERS);
        copies.offer(offer(PEERS, true));
        copies.enter(PEERS, SharedCopies.Phase.COPYING);
        copies.awaitNearer(DISK);
        copies.finish(DISK);

        assertThat(copies.isDone(DISK)).isTrue();
        assertThat(copies.isDone(BUCKET)).isFalse();
    }

    @Test
    void aTargetThatDoesNotOpenIsSkipped() throws InterruptedException {
        var impatient = new SharedCopies(ALL, List.of(), Duration.ofMillis(1));

        impatient.awaitNearer(BUCKET);

        assertThat(impatient.find(BUCKET, "a")).isEmpty();
    }

    @Test
    void aFartherTargetWaitsForTheNodesBeyondTheOpeningLimit() throws Exception {
        var impatient = new SharedCopies(ALL, List.of(), Duration.ZERO);
        impatient.enter(PEERS, SharedCopies.Phase.SAVING);
        var found = new FutureTask<>(() -> {
            impatient.awaitNearer(BUCKET);
            return impatient.find(BUCKET, "a");
        });
        startUntilBlocked(found);

        impatient.offer(offer(PEERS, true));
        impatient.enter(PEERS, SharedCopies.Phase.COPYING);

        assertThat(found.get()).isPresent();
    }

    @Test
    void aSourceIsNotPrunedWhileAnotherTargetCopies() throws Exception {
        copies.offer(offer(PEERS, true));
        copies.finish(DISK);
        var pruning = new FutureTask<>(() -> {
            copies.finish(PEERS);
            return copies.isDone(BUCKET);
        });
        startUntilBlocked(pruning);

        copies.finish(BUCKET);

        assertThat(pruning.get()).isTrue();
    }

    @Test
    void anEarlierCopyIsTakenFromTheTargetItselfOrTheNearestOne() {
        copies.offer(offer(BUCKET, false));
        assertThat(copies.find(DISK, "a")).isEmpty();

        copies.offer(offer(PEERS, false));

        assertThat(copies.find(DISK, "a").orElseThrow().target()).isEqualTo(PEERS);
        assertThat(copies.find(BUCKET, "a").orElseThrow().target()).isEqualTo(BUCKET);
    }

    private static void startUntilBlocked(Runnable task) {
        Thread thread = Threads.startPlatform("target", task);
        while (thread.getState() == Thread.State.RUNNABLE) {
            Thread.onSpinWait();
        }
    }

    private SharedCopies.Offer offer(BackupTarget target, boolean isNew) {
        var files = new DirectoryFiles(directory, List.of(), new BandwidthLimit(0));
        return new SharedCopies.Offer(target, Samples.frozen("a"), new Restic(directory, directory, files, ""), isNew);
    }
}
