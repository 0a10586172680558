package io.kvorum.drbd;

import io.kvorum.replication.Copy;
import io.kvorum.replication.DeviceState;
import io.kvorum.replication.VolumeRecord;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Detects a request that the kernel's DRBD will never complete, and decides when the host reboots to end it. Not thread-safe. */
final class HungRequest {
    private static final Duration DETECTION = Duration.ofSeconds(30);
    /** Long enough for the servers to send a notification of the problem. */
    private static final Duration NOTICE = Duration.ofSeconds(45);

    /** The states follow each other in this order, until the request completes or the device is removed. */
    enum State {
        NONE,
        SUSPECTED,
        HUNG,
        REBOOT_DUE
    }

    private final Stopwatch idle;
    private final Stopwatch announced;
    private State state = State.NONE;

    HungRequest(LongSupplier nanoTime) {
        this.idle = new Stopwatch(nanoTime);
        this.announced = new Stopwatch(nanoTime);
    }

    /** @param status null if the device does not exist */
    void observe(@Nullable DeviceStatus status) {
        // A device with a hung request cannot be resumed, so a later freeze does not hide the request.
        boolean isIdle = status != null
                && status.hasIdleRequests()
                && (isHung() || !status.state().frozen());
        if (!idle.hasHeld(isIdle, DETECTION)) {
            announced.reset();
            state = isIdle ? State.SUSPECTED : State.NONE;
        } else {
            state = announced.hasHeld(true, NOTICE) ? State.REBOOT_DUE : State.HUNG;
        }
    }

    State state() {
        return state;
    }

    boolean isHung() {
        return state == State.HUNG || state == State.REBOOT_DUE;
    }

    /** Returns false for an owner that, after a reboot, would wait for a copy that it cannot reach. */
    static boolean survivesReboot(VolumeRecord record, Copy self, DeviceState device) {
        return !record.owner().equals(self) || record.isOwnerAlone() || device.isConnected();
    }
}
