package io.kvorum.kubelet.linux;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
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
    private static final StructLayout CALL_STATE = Linker.Option.captureStateLayout();
    private static final VarHandle ERRNO = CALL_STATE.varHandle(MemoryLayout.PathElement.groupElement("errno"));
    private static final MethodHandle OPEN = open();
    private static final MethodHandle CLOSE = close();

    private FileDescriptors() {}

    @SuppressWarnings("restricted")
    private static MethodHandle open() {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().find("open").orElseThrow(),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT),
                Linker.Option.captureCallState("errno"),
                Linker.Option.firstVariadicArg(2));
    }

    @SuppressWarnings("restricted")
    private static MethodHandle close() {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().find("close").orElseThrow(),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
    }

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
            MemorySegment state = arena.allocate(CALL_STATE);
            int result = (int) OPEN.invokeExact(state, text(arena, path), O_CLOEXEC | flags);
            return result < 0 ? -(int) ERRNO.get(state, 0L) : result;
        } catch (RuntimeException | Error failure) {
            throw failure;
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    static void close(int descriptor) {
        try {
            int ignored = (int) CLOSE.invokeExact(descriptor);
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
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
