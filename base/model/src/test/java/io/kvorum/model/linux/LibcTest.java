package io.kvorum.model.linux;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LibcTest {
    private static final int O_RDWR = 2;
    private static final int ENOENT = 2;
    private static final int EFAULT = 14;

    @TempDir
    Path directory;

    @Test
    void passesStringsBytesSegmentsAndNumbers() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "ab");

        int descriptor = (int) Libc.OPEN.call(file.toString(), O_RDWR).value();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment content = arena.allocate(2);
            assertThat(Libc.READ.call(descriptor, content, 2L)).isEqualTo(new Libc.Result(2, 0));
            assertThat(content.toArray(JAVA_BYTE)).containsExactly('a', 'b');
            assertThat(Libc.WRITE.call(descriptor, new byte[] {'c'}, 1)).isEqualTo(new Libc.Result(1, 0));
        } finally {
            assertThat(Libc.CLOSE.call(descriptor).failed()).isFalse();
        }

        assertThat(file).hasContent("abc");
    }

    @Test
    void aFailedCallReportsItsErrno() {
        Libc.Result result = Libc.OPEN.call(directory.resolve("missing").toString(), O_RDWR);

        assertThat(result.failed()).isTrue();
        assertThat(result.errno()).isEqualTo(ENOENT);
    }

    @Test
    void nullIsTheNullPointer() {
        assertThat(Libc.OPEN.call(null, O_RDWR).errno()).isEqualTo(EFAULT);
    }
}
