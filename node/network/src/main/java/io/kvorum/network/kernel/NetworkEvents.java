package io.kvorum.network.kernel;

import io.kvorum.model.task.BackgroundTask;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;

/**
 * Calls a listener a second after a link, address or route of the host has changed or a neighbor entry was deleted, and otherwise every 30
 * s. The listener reads the state that it needs. One owner starts and closes it.
 */
public final class NetworkEvents implements AutoCloseable {
    /** RTMGRP_LINK, NEIGH, IPV4_IFADDR, IPV4_ROUTE, IPV6_IFADDR and IPV6_ROUTE. */
    private static final int GROUPS = 0x1 | 0x4 | 0x10 | 0x40 | 0x100 | 0x400;

    private static final int RTM_NEWNEIGH = 28;
    private static final Duration RESYNC = Duration.ofSeconds(30);

    /** An interrupt does not end the system call. */
    private static final Duration LONGEST_POLL = Duration.ofSeconds(5);

    /** Lets a program finish a series of changes, and limits the rate of calls. */
    private static final Duration DELAY = Duration.ofSeconds(1);

    private final Runnable listener;
    private final BackgroundTask task;

    /** @param listener must not block */
    public NetworkEvents(String taskName, Runnable listener) {
        this.listener = listener;
        this.task = BackgroundTask.named(taskName)
                .every(DELAY)
                .backoff(NetworkDevice.CHECK_INTERVAL, NetworkDevice.CHECK_INTERVAL)
                .expecting(KernelCallFailed.class)
                .onPlatformThread()
                .build(this::awaitChange);
    }

    public void start() {
        task.start();
    }

    /** Subscribes before it calls the listener, so that no change is missed. Closing the socket discards its notifications. */
    private void awaitChange() {
        try (KernelSocket socket = KernelSocket.forNotifications(GROUPS, withoutNeighborUpdates())) {
            listener.run();
            task.progressed();
            var _ = task.idle(() -> awaitNotification(socket));
        } catch (KernelCallFailed failure) {
            listener.run(); // The retries replace the events.
            throw failure;
        }
    }

    private static boolean awaitNotification(KernelSocket socket) {
        for (long left = RESYNC.dividedBy(LONGEST_POLL); left > 0 && !Thread.interrupted(); left--) {
            if (socket.awaitReadable(LONGEST_POLL.toMillis())) {
                return true;
            }
        }
        return false;
    }

    /** Returns a classic BPF program that drops the notifications that ordinary ARP traffic causes. */
    private static byte[] withoutNeighborUpdates() {
        ByteBuffer program = ByteBuffer.allocate(32).order(ByteOrder.nativeOrder());
        // Loads the low byte of nlmsg_type. All supported CPUs are little-endian.
        program.putShort((short) 0x30).put((byte) 0).put((byte) 0).putInt(4);
        // Skips the next instruction unless the type matches.
        program.putShort((short) 0x15).put((byte) 0).put((byte) 1).putInt(RTM_NEWNEIGH);
        // Keeps no bytes, or all.
        program.putShort((short) 0x06).putShort((short) 0).putInt(0);
        program.putShort((short) 0x06).putShort((short) 0).putInt(-1);
        return program.array();
    }

    @Override
    public void close() {
        task.cancel();
    }
}
