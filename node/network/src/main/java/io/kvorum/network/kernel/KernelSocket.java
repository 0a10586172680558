package io.kvorum.network.kernel;

import io.kvorum.model.linux.Libc;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** A non-blocking Linux socket of an address family that Java does not support. Not thread-safe. */
public final class KernelSocket implements AutoCloseable {
    private static final int AF_NETLINK = 16;
    private static final int AF_PACKET = 17;
    private static final int SOCK_RAW = 3;
    private static final int IPPROTO_RAW = 255;
    private static final int SOCK_CLOEXEC = 0x80000;
    private static final int MSG_DONTWAIT = 0x40;
    private static final int LONGEST_ANSWER_BYTES = 8192;
    private static final int LONGEST_FRAME_BYTES = 1514;
    private static final int SOL_SOCKET = 1;
    private static final int SO_ATTACH_FILTER = 26;
    private static final int FILTER_INSTRUCTION_BYTES = 8;
    private static final short POLLIN = 1;
    private static final int EAGAIN = 11;
    private static final int ENOBUFS = 105;

    private final int descriptor;

    private KernelSocket(int family, int protocol) {
        // Protocol 0 is NETLINK_ROUTE for netlink; for a packet socket it disables receiving until it is bound.
        descriptor = (int) check(
                Libc.SOCKET.call(family, SOCK_RAW | SOCK_CLOEXEC, protocol), "opening a socket of family " + family);
    }

    /** A NETLINK_ROUTE socket, for interface addresses. */
    public static KernelSocket forAddresses() {
        return forNetlink(0);
    }

    public static KernelSocket forNetlink(int protocol) {
        return new KernelSocket(AF_NETLINK, protocol);
    }

    /** A raw IP socket, for the options of legacy iptables. It receives no packets. */
    static KernelSocket forOptions(int family) {
        return new KernelSocket(family, IPPROTO_RAW);
    }

    /**
     * A NETLINK_ROUTE socket for notifications.
     *
     * @param groups a mask of RTMGRP constants
     */
    static KernelSocket forNotifications(int groups, byte[] filter) {
        ByteBuffer address = ByteBuffer.allocate(12).order(ByteOrder.nativeOrder()); // struct sockaddr_nl
        return forAddresses()
                .bound(
                        address.putShort((short) AF_NETLINK).putInt(8, groups).array(),
                        filter,
                        "binding a netlink socket");
    }

    /**
     * A socket for whole Ethernet frames.
     *
     * @param address a {@code sockaddr_ll} with the interface and the EtherType
     * @param filter a classic BPF program that selects the frames to receive; empty for all
     */
    public static KernelSocket forFrames(byte[] address, byte[] filter) {
        return new KernelSocket(AF_PACKET, 0).bound(address, filter, "binding a packet socket");
    }

    private KernelSocket bound(byte[] address, byte[] filter, String attempt) {
        try {
            if (filter.length > 0) {
                attach(filter);
            }
            check(Libc.BIND.call(descriptor, address, address.length), attempt);
            return this;
        } catch (KernelCallFailed e) {
            close();
            throw e;
        }
    }

    private void attach(byte[] filter) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment program = arena.allocate(ValueLayout.ADDRESS, 2); // struct sock_fprog
            program.set(ValueLayout.JAVA_SHORT, 0, (short) (filter.length / FILTER_INSTRUCTION_BYTES));
            program.setAtIndex(ValueLayout.ADDRESS, 1, arena.allocateFrom(ValueLayout.JAVA_BYTE, filter));
            check(
                    Libc.SETSOCKOPT.call(descriptor, SOL_SOCKET, SO_ATTACH_FILTER, program, (int) program.byteSize()),
                    "attaching a packet filter");
        }
    }

    /** @param attempt describes the operation in error messages */
    public void send(byte[] message, String attempt) {
        check(trySend(message), attempt);
    }

    /** Drops the frame if the interface's queue is full. */
    public void sendFrame(byte[] frame) {
        Libc.Result result = trySend(frame);
        if (result.errno() != EAGAIN && result.errno() != ENOBUFS) {
            check(result, "sending an Ethernet frame");
        }
    }

    private Libc.Result trySend(byte[] message) {
        return Libc.SENDTO.call(descriptor, message, message.length, MSG_DONTWAIT, null, 0);
    }

    /** Returns the frames that have arrived, without blocking. */
    public List<byte[]> receiveFrames(int limit) {
        List<byte[]> frames = new ArrayList<>();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment bytes = arena.allocate(LONGEST_FRAME_BYTES);
            while (frames.size() < limit) {
                Libc.Result result = Libc.RECV.call(descriptor, bytes, bytes.byteSize(), MSG_DONTWAIT);
                if (result.errno() == EAGAIN) {
                    break;
                }
                frames.add(bytes.asSlice(0, check(result, "receiving an Ethernet frame"))
                        .toArray(ValueLayout.JAVA_BYTE));
            }
        }
        return frames;
    }

    /** Reads an option whose buffer also holds the request. */
    byte[] option(int level, int name, byte[] request) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment value = arena.allocateFrom(ValueLayout.JAVA_BYTE, request);
            MemorySegment length = arena.allocateFrom(ValueLayout.JAVA_INT, request.length);
            check(Libc.GETSOCKOPT.call(descriptor, level, name, value, length), "reading a socket option");
            return value.toArray(ValueLayout.JAVA_BYTE);
        }
    }

    /** Returns false after the timeout or a signal. A socket error counts as readable, and the next read reports it. */
    public boolean awaitReadable(long timeoutMillis) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment request = arena.allocateFrom(ValueLayout.JAVA_INT, descriptor, 0); // struct pollfd
            request.set(ValueLayout.JAVA_SHORT, Integer.BYTES, POLLIN);
            return Libc.POLL.call(request, 1, (int) timeoutMillis).value() > 0;
        }
    }

    /** Receives a response. Does not block, because netlink responds synchronously. */
    public byte[] receive(String attempt) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment bytes = arena.allocate(LONGEST_ANSWER_BYTES);
            long length = check(Libc.RECV.call(descriptor, bytes, bytes.byteSize(), MSG_DONTWAIT), attempt);
            return bytes.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE);
        }
    }

    @Override
    public void close() {
        Libc.CLOSE.call(descriptor);
    }

    private static long check(Libc.Result result, String attempt) {
        if (result.failed()) {
            throw new KernelCallFailed(attempt, result.errno());
        }
        return result.value();
    }
}
