package io.kvorum.drbd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.files.Directories;
import io.kvorum.nodestate.replaced.Origin;
import io.kvorum.nodestate.replaced.ReplacedData;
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
