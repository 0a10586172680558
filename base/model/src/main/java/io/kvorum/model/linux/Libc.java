package io.kvorum.model.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The functions of the C library that Kvorum calls, with their result and parameter types on 64-bit Linux. Each is linked at its first
 * call, so loading this class runs no native code. Thread-safe.
 */
public enum Libc {
    BIND(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT),
    CLOSE(JAVA_INT, JAVA_INT),
    CONNECT(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT),
    FCNTL(2, JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
    GETPRIORITY(JAVA_INT, JAVA_INT, JAVA_INT),
    GETSOCKNAME(JAVA_INT, JAVA_INT, ADDRESS, ADDRESS),
    GETSOCKOPT(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, ADDRESS),
    IOCTL(2, JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS),
    MADVISE(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT),
    MOUNT(JAVA_INT, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS),
    OPEN(2, JAVA_INT, ADDRESS, JAVA_INT),
    POLL(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT),
    READ(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG),
    REBOOT(JAVA_INT, JAVA_INT),
    RECV(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT),
    SCHED_SETSCHEDULER(JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS),
    SENDTO(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT),
    SETNS(JAVA_INT, JAVA_INT, JAVA_INT),
    SETPRIORITY(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
    SETSOCKOPT(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT),
    SOCKET(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
    STATVFS(JAVA_INT, ADDRESS, ADDRESS),
    /** Returns the address of the text. */
    STRERROR(JAVA_LONG, JAVA_INT),
    SYNC_FILE_RANGE(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT),
    /** A system call with three numbers and a pointer, such as quotactl_fd. */
    SYSCALL(1, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, ADDRESS),
    UMOUNT2(JAVA_INT, ADDRESS, JAVA_INT),
    UNSHARE(JAVA_INT, JAVA_INT),
    WRITE(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);

    private static final int NOT_VARIADIC = -1;

    private final int firstVariadic;
    private final FunctionDescriptor signature;
    private volatile @Nullable MethodHandle handle;

    /** The return value of a call, and its errno if that value is -1; otherwise the errno is 0. */
    public record Result(long value, int errno) {
        public boolean failed() {
            return value == -1;
        }
    }

    Libc(MemoryLayout result, MemoryLayout... parameters) {
        this(NOT_VARIADIC, result, parameters);
    }

    Libc(int firstVariadic, MemoryLayout result, MemoryLayout... parameters) {
        this.firstVariadic = firstVariadic;
        this.signature = FunctionDescriptor.of(result, parameters);
    }

    /**
     * Calls the function. Throws a {@link RuntimeException} if the system does not have it.
     *
     * @param arguments numbers and pointers. A pointer is a {@link MemorySegment}, null, or a {@code String} or {@code byte[]} that is
     *     copied for the duration of the call.
     */
    public Result call(@Nullable Object... arguments) {
        try (Arena arena = Arena.ofConfined()) {
            StructLayout stateLayout = Linker.Option.captureStateLayout();
            MemorySegment state = arena.allocate(stateLayout);
            Object[] all = new Object[1 + arguments.length];
            all[0] = state;
            for (int i = 0; i < arguments.length; i++) {
                all[1 + i] = switch (arguments[i]) {
                    case null -> MemorySegment.NULL;
                    case String text -> arena.allocateFrom(text);
                    case byte[] bytes -> arena.allocateFrom(JAVA_BYTE, bytes);
                    case Object other -> other;
                };
            }
            long value = ((Number) handle().invokeWithArguments(all)).longValue();
            long errnoOffset = stateLayout.byteOffset(MemoryLayout.PathElement.groupElement("errno"));
            return new Result(value, value == -1 ? state.get(JAVA_INT, errnoOffset) : 0);
        } catch (RuntimeException | Error failure) {
            throw failure;
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Two threads may both link the function, with equal results. */
    @SuppressWarnings("restricted")
    private MethodHandle handle() {
        MethodHandle linked = handle;
        if (linked == null) {
            Linker linker = Linker.nativeLinker();
            MemorySegment address = linker.defaultLookup().findOrThrow(name().toLowerCase(Locale.ROOT));
            Linker.Option errno = Linker.Option.captureCallState("errno");
            linked = firstVariadic == NOT_VARIADIC
                    ? linker.downcallHandle(address, signature, errno)
                    : linker.downcallHandle(address, signature, errno, Linker.Option.firstVariadicArg(firstVariadic));
            handle = linked;
        }
        return linked;
    }
}
