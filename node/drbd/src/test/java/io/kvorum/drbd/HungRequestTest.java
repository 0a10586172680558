package io.kvorum.drbd;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.drbd.HungRequest.State;
import io.kvorum.replication.Copy;
import io.kvorum.replication.DeviceState;
import io.kvorum.replication.DeviceState.Disk;
import io.kvorum.replication.DeviceState.Link;
import io.kvorum.replication.VolumeRecord;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HungRequestTest {
    private static final Copy OWNER = new Copy("000000000000000a", "a", Copy.State.CURRENT, false);
    private static final DeviceStatus IDLE = new DeviceStatus(device(Link.STANDALONE, false), 0, 0, true);
    private static final DeviceStatus FROZEN = new DeviceStatus(device(Link.CONNECTING, true), 0, 0, true);
    private static final DeviceStatus WORKING = new DeviceStatus(device(Link.STANDALONE, false), 0, 0, false);

    private final AtomicLong nanos = new AtomicLong();
    private final HungRequest request = new HungRequest(nanos::get);

    private static DeviceState device(Link link, boolean frozen) {
        return new DeviceState(link, true, false, Disk.UP_TO_DATE, Disk.UNKNOWN, frozen);
    }

    private static VolumeRecord withPeer(Copy.State state) {
        return VolumeRecord.of(List.of(OWNER, new Copy("000000000000000b", "b", state, false)));
    }

    private State after(int seconds, DeviceStatus status) {
        nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
        request.observe(status);
        return request.state();
    }

    @Test
    void aRebootIsDueAfterTheDetectionAndTheNotice() {
        assertThat(List.of(after(0, IDLE), after(29, IDLE), after(1, IDLE), after(44, IDLE), after(1, IDLE)))
                .containsExactly(State.SUSPECTED, State.SUSPECTED, State.HUNG, State.HUNG, State.REBOOT_DUE);
    }

    @Test
    void aLateDetectionDoesNotShortenTheNotice() {
        after(0, IDLE);

        assertThat(after(600, IDLE)).isEqualTo(State.HUNG);
    }

    @Test
    void theRequestsOfAFrozenDeviceDoNotHang() {
        assertThat(List.of(after(0, FROZEN), after(3600, FROZEN), after(1, IDLE)))
                .containsExactly(State.NONE, State.NONE, State.SUSPECTED);
    }

    @Test
    void aLaterFreezeDoesNotHideAHungRequest() {
        after(0, IDLE);
        after(30, IDLE);

        assertThat(after(45, FROZEN)).isEqualTo(State.REBOOT_DUE);
    }

    @Test
    void aCompletedRequestStartsBothTimesAgain() {
        after(0, IDLE);
        after(30, IDLE);

        assertThat(List.of(after(44, WORKING), after(1, IDLE), after(30, IDLE)))
                .containsExactly(State.NONE, State.SUSPECTED, State.HUNG);
    }

    @Test
    void anOwnerDoesNotRebootWhileItWouldHaveToWaitForItsPeer() {
        DeviceState connecting = device(Link.CONNECTING, false);
        DeviceState connected = device(Link.RESYNCHRONIZING, false);
        VolumeRecord joining = withPeer(Copy.State.JOINING);
        VolumeRecord alone = withPeer(Copy.State.STALE);

        assertThat(HungRequest.survivesReboot(joining, OWNER, connecting)).isFalse();
        assertThat(HungRequest.survivesReboot(joining, OWNER, connected)).isTrue();
        assertThat(HungRequest.survivesReboot(alone, OWNER, connecting)).isTrue();
    }

    @Test
    void aPreviousOwnerMayReboot() {
        VolumeRecord record = withPeer(Copy.State.STALE);

        assertThat(HungRequest.survivesReboot(record, record.peer().orElseThrow(), device(Link.STANDALONE, false)))
                .isTrue();
    }
}
