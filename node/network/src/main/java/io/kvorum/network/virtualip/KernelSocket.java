package io.kvorum.network.virtualip;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;

/** A non-blocking Linux socket of an address family that Java does not support. Not thread-safe. */
final class KernelSocket implements AutoCloseable {
    private static final int AF_NETLINK = 16;
    private static final int AF_PACKET = 17;
    private static final int SOCK_RAW = 3;
    private static final int SOCK_CLOEXEC = 0x80000;
    private static final int MSG_DONTWAIT = 0x40;
    private static final int LONGEST_ANSWER_BYTES = 8192;

    private static final StructLayout CALL_STATE = Linker.Option.captureStateLayout();
    private static final VarHandle ERRNO = CALL_STATE.varHandle(MemoryLayout.PathElement.groupElement("errno"));

    private final Calls calls = new Calls();
    private final int descriptor;

    private KernelSocket(int family) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(CALL_STATE);
            // Protocol 0 is NETLINK_ROUTE for netlink; for a packet socket it disables receiving.
            descriptor = calls.open(state, family);
            if (descriptor < 0) {
                throw new KernelCallFailed("opening a socket of family " + family, (int) ERRNO.get(state, 0L));
            }
        }
    }

    /** A NETLINK_ROUTE socket, for interface addresses. */
    static KernelSocket forAddresses() {
        return new KernelSocket(AF_NETLINK);
    }

    /** Sends whole Ethernet frames. */
    static KernelSocket forFrames() {
        return new KernelSocket(AF_PACKET);
    }

    /**
     * @param attempt describes the operation in error messages
     * @param to a {@code sockaddr}; empty for the kernel itself
     */
    void send(byte[] message, byte[] to, String attempt) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(CALL_STATE);
            MemorySegment address = to.length == 0 ? MemorySegment.NULL : arena.allocateFrom(ValueLayout.JAVA_BYTE, to);
            MemorySegment bytes = arena.allocateFrom(ValueLayout.JAVA_BYTE, message);
            if (calls.send(state, descriptor, bytes, address, to.length) < 0) {
                throw new KernelCallFailed(attempt, (int) ERRNO.get(state, 0L));
            }
        }
    }

    /** Receives a response. Does not block, because netlink responds synchronously. */
    byte[] receive(String attempt) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(CALL_STATE);
            MemorySegment bytes = arena.allocate(LONGEST_ANSWER_BYTES);
            long length = calls.receive(state, descriptor, bytes);
            if (length < 0) {
                throw new KernelCallFailed(attempt, (int) ERRNO.get(state, 0L));
            }
            return bytes.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE);
        }
    }

    @Override
    public void close() {
        calls.close(descriptor);
    }

    /** The functions of the C library. */
    @SuppressWarnings({"restricted", "IllegalCatch"
    }) // a method handle may throw anything, these functions throw nothing
    private static final class Calls {
        private final Linker linker = Linker.nativeLinker();
        private final Linker.Option errno = Linker.Option.captureCallState("errno");
        private final MethodHandle socket = handle(
                "socket",
                FunctionDescriptor.of(
                        ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
        private final MethodHandle sendto = handle(
                "sendto",
                FunctionDescriptor.of(
                        ValueLayout.JAVA_LONG,
                        ValueLayout.JAVA_INT,
                        ValueLayout.ADDRESS,
                        ValueLayout.JAVA_LONG,
                        ValueLayout.JAVA_INT,
                        ValueLayout.ADDRESS,
                        ValueLayout.JAVA_INT));
        private final MethodHandle recv = handle(
                "recv",
                FunctionDescriptor.of(
                        ValueLayout.JAVA_LONG,
                        ValueLayout.JAVA_INT,
                        ValueLayout.ADDRESS,
                        ValueLayout.JAVA_LONG,
                        ValueLayout.JAVA_INT));
        private final MethodHandle close = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("close"),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));

        private MethodHandle handle(String name, FunctionDescriptor shape) {
            return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), shape, errno);
        }

        int open(MemorySegment state, int family) {
            try {
                return (int) socket.invokeExact(state, family, SOCK_RAW | SOCK_CLOEXEC, 0);
            } catch (Throwable e) {
                throw new IllegalStateException("socket", e);
            }
        }

        long send(MemorySegment state, int descriptor, MemorySegment bytes, MemorySegment address, int addressBytes) {
            try {
                return (long) sendto.invokeExact(
                        state, descriptor, bytes, bytes.byteSize(), MSG_DONTWAIT, address, addressBytes);
            } catch (Throwable e) {
                throw new IllegalStateException("sendto", e);
            }
        }

        long receive(MemorySegment state, int descriptor, MemorySegment bytes) {
            try {
                return (long) recv.invokeExact(state, descriptor, bytes, bytes.byteSize(), MSG_DONTWAIT);
            } catch (Throwable e) {
                throw new IllegalStateException("recv", e);
            }
        }

        void close(int descriptor) {
            try {
                int _ = (int) close.invokeExact(descriptor);
            } catch (Throwable e) {
                throw new IllegalStateException("close", e);
            }
        }
    }
}
