package io.kvorum.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.files.Directories;
import io.kvorum.model.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicWriterTest {
    private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");

    @TempDir
    Path temporary;

    private Path volume;
    private Path foreign;
    private List<Path> mountPoints = List.of();

    @BeforeEach
    void aVolumeAndSomebodyElsesDirectory() throws IOException {
        volume = temporary.resolve("volume");
        foreign = Files.createDirectory(temporary.resolve("foreign"));
        Files.writeString(foreign.resolve("a"), "precious");
        write(Map.of("a", "1"), NOW);
    }

    private boolean write(Map<String, String> files, Instant now) throws IOException {
        var contents = new TreeMap<String, FileContent>();
        files.forEach((name, text) -> contents.put(name, new FileContent(Bytes.utf8(text), 0644)));
        return new AtomicWriter(volume, temporary, Optional.empty(), mountPoints).write(contents, now);
    }

    private void point(String link, Path target) throws IOException {
        Files.delete(volume.resolve(link));
        Files.createSymbolicLink(volume.resolve(link), target);
    }

    @Test
    void refreshDoesNotModifyTheTargetOfARedirectedDataSymlink() throws IOException {
        point("..data", foreign);

        write(Map.of("a", "2"), NOW.plusSeconds(30));

        assertThat(foreign.resolve("a")).hasContent("precious");
        assertThat(volume.resolve("a")).hasContent("2");
    }

    @Test
    void aRefreshDoesNotTouchTheTargetOfARedirectedDataDirectory() throws IOException {
        Path dated = Files.readSymbolicLink(volume.resolve("..data"));
        Directories.delete(volume.resolve(dated));
        Files.createSymbolicLink(volume.resolve(dated), foreign);

        write(Map.of("a", "2"), NOW.plusSeconds(30));

        assertThat(foreign.resolve("a")).hasContent("precious");
        assertThat(volume.resolve("a")).hasContent("2");
    }

    @Test
    void replacedFileIsRestoredByTheNextUpdate() throws IOException {
        point("a", foreign.resolve("a"));

        write(Map.of("a", "2"), NOW.plusSeconds(30));

        assertThat(volume.resolve("a")).hasContent("2");
    }

    @Test
    void anUnchangedDirectoryIsNotWritten() throws IOException {
        assertThat(write(Map.of("a", "1"), NOW.plusSeconds(30))).isFalse();
    }

    @Test
    void theNextChangeCleansUpAnInterruptedWrite() throws IOException {
        Files.createDirectories(volume.resolve("..2026_02_28_00_00_00.000000000/nested"));

        write(Map.of("b", "2"), NOW.plusSeconds(30));

        try (Stream<Path> names = Files.list(volume)) {
            assertThat(names.map(path -> path.getFileName().toString()))
                    .containsExactlyInAnyOrder("..data", "..2026_03_01_12_00_30.000000000", "b");
        }
    }

    @Test
    void refreshRestoresAMissingLink() throws IOException {
        Files.delete(volume.resolve("a"));

        write(Map.of("a", "1"), NOW.plusSeconds(30));

        assertThat(volume.resolve("a")).hasContent("1");
    }

    @Test
    void pathsMayHaveEmptyAndDotSegments() throws IOException {
        Map<String, String> files = Map.of("./a", "2", "b//c", "3", "d/", "4");

        write(files, NOW.plusSeconds(1));

        assertThat(volume.resolve("a")).hasContent("2");
        assertThat(volume.resolve("b/c")).hasContent("3");
        assertThat(write(files, NOW.plusSeconds(2))).isFalse();
    }

    @Test
    void aDotSegmentDoesNotHideAReservedName() {
        assertThatThrownBy(() -> write(Map.of("./..data", "2"), NOW.plusSeconds(1)))
                .hasMessageContaining("reserved name");
        assertThat(volume.resolve("a")).hasContent("1");
    }

    @Test
    void mountPointsAreCreatedAndOutlastUpdates() throws IOException {
        Files.createSymbolicLink(volume.resolve("link"), foreign);
        mountPoints = List.of(Path.of("custom/deep"), Path.of("link/inside"), Path.of("a"));

        write(Map.of("a", "2"), NOW.plusSeconds(30));

        assertThat(volume.resolve("custom/deep")).isDirectory();
        assertThat(volume.resolve("a")).hasContent("2");
        assertThat(foreign.resolve("inside")).doesNotExist();
    }
}
