package io.kvorum.kubelet.linux;

import io.kvorum.model.linux.Libc;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Opens files and directories as raw file descriptors, for system calls that Java does not expose. Thread-safe. */
final class FileDescriptors {
    static final int O_PATH = 010000000;
    static final int O_NOFOLLOW = System.getProperty("os.arch").equals("aarch64") ? 0100000 : 0400000;
    private static final int O_CLOEXEC = 02000000;
    private static final int ENOENT = 2;

    private FileDescriptors() {}

    /** Opens for reading, unless the flags specify otherwise. */
    static int open(Path path, int flags) throws IOException {
        int result = tryOpen(path, flags);
        if (result < 0) {
            throw result == -ENOENT
                    ? new NoSuchFileException(String.valueOf(path.getFileName()))
                    : new IOException("failed to open %s: errno %d".formatted(path.getFileName(), -result));
        }
        return result;
    }

    /** Like {@link #open}, but returns the negated errno on failure. */
    static int tryOpen(Path path, int flags) {
        try (Arena arena = Arena.ofConfined()) {
            Libc.Result result = Libc.OPEN.call(text(arena, path), O_CLOEXEC | flags);
            return result.failed() ? -result.errno() : (int) result.value();
        }
    }

    static void close(int descriptor) {
        Libc.CLOSE.call(descriptor);
    }

    /** The exact bytes of a name that a container chose, even if they are invalid in this process's locale. */
    private static MemorySegment text(Arena arena, Path path) {
        String text = path.toString();
        if (text.chars().allMatch(each -> each < 0x80)) {
            return arena.allocateFrom(text);
        }
        // A URI encodes other bytes as %XX, and has a trailing slash for a directory.
        String address = path.toUri().getRawPath().replaceFirst("/$", "").replace("+", "%2B");
        return arena.allocateFrom(URLDecoder.decode(address, StandardCharsets.ISO_8859_1), StandardCharsets.ISO_8859_1);
    }
}
