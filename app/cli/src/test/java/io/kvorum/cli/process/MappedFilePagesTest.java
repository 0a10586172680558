package io.kvorum.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class MappedFilePagesTest {
    @Test
    void onlyUnmodifiedPagesAreReleased() {
        List<String> smaps = """
                1000-3000 r--p 00000000 fe:00 12 /opt/my programs/lib/kvorum.aot
                Rss:                  8 kB
                Anonymous:            0 kB
                3000-5000 rw-p 00002000 fe:00 12 /opt/my programs/lib/kvorum.aot
                Anonymous:            0 kB
                5000-6000 r--p 00000000 fe:00 13 /opt/lib/server/libjvm.so
                Anonymous:            4 kB
                6000-9000 r-xp 00001000 fe:00 13 /opt/lib/server/libjvm.so
                Anonymous:            0 kB
                Swap:                 0 kB
                9000-a000 r--p 00004000 fe:00 13 /opt/lib/server/libjvm.so
                Anonymous:            0 kB
                Swap:                 4 kB
                a000-b000 r--p 00000000 00:00 0
                Anonymous:            0 kB
                c000-d000 r--s 00000000 fe:00 14 /data/state.aot.db
                Anonymous:            0 kB
                """.lines().toList();

        assertThat(MappedFilePages.unchanged(smaps))
                .containsExactly(new MappedFilePages.Area(0x1000, 0x3000), new MappedFilePages.Area(0x6000, 0x9000));
    }

    @Test
    void releaseReducesResidentMemoryAndTheProcessKeepsRunning() throws IOException {
        long before = residentOfFiles();

        MappedFilePages.release();

        assertThat(residentOfFiles()).isLessThan(before);
    }

    private static long residentOfFiles() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/status")).stream()
                .filter(line -> line.startsWith("RssFile:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }
}
