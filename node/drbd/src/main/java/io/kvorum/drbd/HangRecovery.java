package io.kvorum.drbd;

import io.kvorum.model.linux.Libc;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reboots the host to end a {@link HungRequest} of one copy. Used by the copy's worker only. */
final class HangRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(HangRecovery.class);
    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(10);
    private static final int RB_AUTOBOOT = 0x01234567;
    private static final Duration REQUEST_INTERVAL = Duration.ofSeconds(20);
    /** After this time without a suspected request, a lost link is not the cause of a later one. */
    private static final Duration RECOVERED = Duration.ofMinutes(5);

    private final DrbdHost host;
    private final String volume;
    private final DrbdDevice device;
    private final RebootHistory history;
    private final HungRequest request = new HungRequest(System::nanoTime);
    private final Stopwatch healthy = new Stopwatch();
    private final Stopwatch postponed = new Stopwatch();
    private boolean isPostponed;
    private boolean hasFailed;

    HangRecovery(DrbdHost host, String volume, DrbdDevice device) {
        this.host = host;
        this.volume = volume;
        this.device = device;
        this.history = new RebootHistory(host.directory().resolve("reboots"), InstantSource.system());
    }

    HungRequest request() {
        return request;
    }

    /** @param status null if the device does not exist */
    void observe(@Nullable DeviceStatus status) throws IOException {
        request.observe(status);
        if (healthy.hasHeld(
                status != null && status.state().isSynchronized() && request.state() == HungRequest.State.NONE,
                RECOVERED)) {
            healthy.reset();
            device.forgetLostLink();
        }
    }

    /** Returns the report about a hung request. */
    String problem(boolean isOwner) {
        return "a request hangs in the kernel's DRBD; "
                + (mayReboot()
                        ? "this host will reboot"
                                + (isOwner ? "" : " when the quorum and its other volumes tolerate that")
                        : "reboot this host");
    }

    boolean isRebootDue() {
        return request.state() == HungRequest.State.REBOOT_DUE
                && (!isPostponed || postponed.hasHeld(true, REQUEST_INTERVAL))
                && mayReboot();
    }

    void postpone() {
        isPostponed = true;
        postponed.reset();
    }

    /** Returns only if the reboot fails. A shutdown would wait for the processes that cannot exit, so there is none. */
    void reboot() {
        hasFailed = true;
        history.record();
        LOG.atError()
                .addKeyValue("volume", volume)
                .log("rebooting this host, because a request hangs in the kernel's DRBD");
        syncFileSystems();
        int errno = Libc.REBOOT.call(RB_AUTOBOOT).errno();
        LOG.atError()
                .addKeyValue("volume", volume)
                .addKeyValue("reason", "errno " + errno)
                .log("failed to reboot this host; reboot it to end the hung request");
    }

    /** The known cause of a hung request is a lost link. After any other, such as a failed disk, the host may not boot. */
    private boolean mayReboot() {
        return !hasFailed && device.hasLostLink() && host.allowsReboot() && history.allowsReboot();
    }

    /** The kernel starts to write all file systems before it waits for the one that hangs. */
    private static void syncFileSystems() {
        try {
            Command.of(SYNC_TIMEOUT, "sync").runOrThrow();
        } catch (CommandFailed e) {
            LOG.atDebug().setCause(e).log("failed to sync all file systems before the reboot");
        }
    }
}
