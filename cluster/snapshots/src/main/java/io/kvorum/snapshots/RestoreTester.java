package io.kvorum.snapshots;

import io.kvorum.engine.state.SpareSpace;
import io.kvorum.files.Directories;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.catalogue.SnapshotDetails;
import io.kvorum.snapshots.RestoreTestResult.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one restore test at idle priority, if the host has the disk space and memory for it. Not thread-safe. */
final class RestoreTester {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreTester.class);
    private static final int MAX_MESSAGE = 500;
    /** The heap for the write batches and pages of values. */
    private static final long BUFFER_BYTES = 16L << 20;
    /** A generous estimate for the key index. */
    private static final long INDEX_BYTES_PER_ENTRY = 256;

    private final Path serverDirectory;
    private final Path scratch;
    private final Supplier<Spare> spare;
    private final InstantSource clock;

    /** The disk space and heap that a test may use. */
    record Spare(long diskBytes, long heapBytes) {
        /** Returns the disk space and heap that a test may use. A test may use half of the free heap. */
        static Spare of(Path directory) {
            Runtime runtime = Runtime.getRuntime();
            long freeHeap = runtime.maxMemory() - runtime.totalMemory() + runtime.freeMemory();
            return new Spare(SpareSpace.bytesIn(directory), freeHeap / 2);
        }
    }

    RestoreTester(Path serverDirectory, Supplier<Spare> spare, InstantSource clock) {
        this.serverDirectory = serverDirectory;
        this.scratch = NodeFile.RESTORE_TEST.inServer(serverDirectory);
        this.spare = spare;
        this.clock = clock;
    }

    /** @param snapshot one that has its {@link SnapshotDetails} */
    RestoreTestResult test(SavedSnapshot snapshot) {
        return IdlePriorityThread.call("restore-test", () -> {
            try {
                deleteScratch();
                return testNow(snapshot);
            } finally {
                deleteScratch();
            }
        });
    }

    private RestoreTestResult testNow(SavedSnapshot snapshot) {
        Optional<String> shortage = shortage(snapshot);
        if (shortage.isPresent()) {
            return result(snapshot, Outcome.SKIPPED, shortage.get());
        }
        try {
            Directories.createPrivate(scratch);
            return result(snapshot, Outcome.PASSED, TrialRestore.run(snapshot.file(), scratch, serverDirectory));
        } catch (IOException e) {
            return result(snapshot, Outcome.SKIPPED, "cannot create the scratch directory: " + e);
        } catch (RuntimeException e) {
            // Another process may have filled the disk, which says nothing about the snapshot.
            Outcome outcome = spare.get().diskBytes() == 0 ? Outcome.SKIPPED : Outcome.FAILED;
            return result(snapshot, outcome, Objects.requireNonNullElse(e.getMessage(), e.toString()));
        }
    }

    private Optional<String> shortage(SavedSnapshot snapshot) {
        SnapshotDetails details = snapshot.particulars().orElseThrow();
        // The restored file's pages can be half empty, and an archive is unpacked first.
        long diskBytes = details.uncompressedBytes() * (snapshot.name().isCompressed() ? 3 : 2);
        long heapBytes = BUFFER_BYTES + details.entries() * INDEX_BYTES_PER_ENTRY;
        Spare available = spare.get();
        if (diskBytes > available.diskBytes()) {
            return Optional.of("the test needs %d MiB of disk space in %s, but only %d MiB can be spared"
                    .formatted(Math.ceilDiv(diskBytes, 1 << 20), serverDirectory, available.diskBytes() >> 20));
        }
        if (heapBytes > available.heapBytes()) {
            return Optional.of("the test needs %d MiB of heap, but only %d MiB can be spared"
                    .formatted(Math.ceilDiv(heapBytes, 1 << 20), available.heapBytes() >> 20));
        }
        return Optional.empty();
    }

    private RestoreTestResult result(SavedSnapshot snapshot, Outcome outcome, String message) {
        return new RestoreTestResult(
                clock.instant(),
                snapshot.name().text(),
                outcome,
                message.substring(0, Math.min(message.length(), MAX_MESSAGE)));
    }

    /** @return true if the scratch directory existed, which outside a test means that a killed process left it behind */
    boolean deleteScratch() {
        boolean exists = Files.exists(scratch);
        try {
            Directories.delete(scratch);
        } catch (IOException e) {
            LOG.atWarn()
                    .setCause(e)
                    .addKeyValue("directory", scratch)
                    .log("failed to delete the files of a restore test");
        }
        return exists;
    }
}
