package io.kvorum.drbd;

import static io.kvorum.drbd.Volumes.copy;
import static io.kvorum.replication.Copy.State.CURRENT;
import static io.kvorum.replication.Copy.State.STALE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.files.Directories;
import io.kvorum.nodestate.replaced.Origin;
import io.kvorum.nodestate.replaced.ReplacedData;
import io.kvorum.replication.CopyReport;
import io.kvorum.replication.DeviceState;
import io.kvorum.replication.ReplicatedVolume;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DifferingBlocksTest {
    private static final long SIZE = 4L << 30;

    /** StoredVolumeFilesTest confirms this offset and the order of the bits with drbdmeta. */
    private static final long BITMAP = 36_864;

    @TempDir
    private Path directory;

    @Test
    void theMarkedBlocksAreKeptOnceWithTheStandbysContent() throws IOException {
        var kept = new KeptCopies(
                new ReplacedData(directory, InstantSource.system()),
                Files.createDirectory(directory.resolve("replicated")));
        Origin origin = Origin.of(Origin.Kind.OVERWRITTEN_BLOCKS, "shop/db");
        write("data", 9 * 4096L, (byte) 'a');
        write("data", 1_000_000 * 4096L, (byte) 'b');
        write("metadata", BITMAP + 1, (byte) 0b10);
        write("metadata", BITMAP + 1_000_000 / 8, (byte) 1);

        read(8192).keep(kept, origin, "1");
        read(8192).keep(kept, origin, "1");

        assertThat(kept.store().list()).hasSize(1);
        Path entry = kept.store().list().getFirst().path();
        assertThat(Directories.names(entry)).containsExactlyInAnyOrder("9", "1000000");
        assertThat(Files.readAllBytes(entry.resolve("9"))).hasSize(4096).startsWith('a');
        assertThat(Files.readAllBytes(entry.resolve("1000000"))).hasSize(4096).startsWith('b');
    }

    @ParameterizedTest
    @CsvSource({"4096", "12288", "134217728"})
    void aBitmapThatDisagreesWithTheKernelIsRejected(long markedBytes) throws IOException {
        write("metadata", BITMAP, (byte) 0b11);

        assertThatThrownBy(() -> read(markedBytes)).hasMessageContaining("does not mark");
    }

    @ParameterizedTest
    @CsvSource({
        "1, 4096, 4096, OUTDATED, true",
        "2, 0, 4096, UP_TO_DATE, true",
        "1, 4096, 0, OUTDATED, false",
        "1, 0, 4096, OUTDATED, false",
        "1, 4096, 4194304, CONSISTENT, false",
        "1, 4096, 4096, INCONSISTENT, false"
    })
    void onlyTheMarksOfAReportedOrInterruptedVerificationAreDifferences(
            long due, long reportedBytes, long markedBytes, DeviceState.Disk disk, boolean expected) {
        var results = new CopyReport.Results(0, 1, reportedBytes, false);
        ReplicatedVolume volume = Volumes.of(Volumes.record(5, copy("a", CURRENT), copy("b", STALE)), due, false)
                .with("a".repeat(16), new CopyReport(CopyReport.Activity.MOUNTED, 0, "", results));
        var state = new DeviceState(DeviceState.Link.CONNECTING, false, false, disk, DeviceState.Disk.UNKNOWN, false);

        assertThat(CopyStorage.hasDifferences(volume, new DeviceStatus(state, 0, markedBytes, false)))
                .isEqualTo(expected);
    }

    private DifferingBlocks read(long markedBytes) throws IOException {
        return DifferingBlocks.read(directory.resolve("data"), directory.resolve("metadata"), SIZE, markedBytes);
    }

    private void write(String name, long offset, byte value) throws IOException {
        try (var file = new RandomAccessFile(directory.resolve(name).toFile(), "rw")) {
            file.setLength(name.equals("data") ? SIZE : 2 << 20);
            file.seek(offset);
            file.write(value);
        }
    }
}
