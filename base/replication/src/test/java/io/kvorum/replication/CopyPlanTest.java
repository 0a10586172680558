package io.kvorum.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.replication.CopyPlan.Fact;
import io.kvorum.replication.DeviceState.Disk;
import io.kvorum.replication.DeviceState.Link;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class CopyPlanTest {
    private static final Copy OWNER = new Copy("a".repeat(16), "a", Copy.State.CURRENT, false);
    private static final Copy JOINING = new Copy("b".repeat(16), "b", Copy.State.JOINING, false);

    private static CopyStep next(Disk ownersDisk, Fact... more) {
        var facts = EnumSet.of(Fact.HAS_STORAGE, Fact.MOUNTED);
        facts.addAll(List.of(more));
        var record = new VolumeRecord(5, List.of(OWNER, JOINING), List.of(), true, List.of());
        var spec = new VolumeSpec(new VolumeSpec.Storage(17_000, "", 1), 10, VolumeSpec.Placement.NONE, 0, "", false);
        return new CopyPlan(record, spec, OWNER, facts)
                .next(new DeviceState(Link.CONNECTED, true, false, ownersDisk, Disk.UP_TO_DATE, false));
    }

    @Test
    void aSynchronizedPeerBecomesCurrentOnlyAfterItsReport() {
        assertThat(next(Disk.UP_TO_DATE, Fact.PEER_UNCONFIRMED)).isEqualTo(CopyStep.WAIT);
        assertThat(next(Disk.UP_TO_DATE)).isEqualTo(CopyStep.of(Transition.INCLUDE));
    }

    @Test
    void anOwnerWhoseDiskHasFailedDoesNotWaitForThatReport() {
        assertThat(next(Disk.FAILED, Fact.PEER_UNCONFIRMED)).isEqualTo(CopyStep.of(Transition.INCLUDE));
    }

    @Test
    void theOwnerClosesItsLinkToARevokedPeerByAgreementAndDoesNotInviteItAgain() {
        assertThat(withRevoked(
                        "b",
                        Copy.State.CURRENT,
                        0,
                        new DeviceState(Link.CONNECTED, true, false, Disk.UP_TO_DATE, Disk.UP_TO_DATE, false)))
                .isEqualTo(new CopyStep(Transition.EXCLUDE, CopyStep.Action.CLOSE_LINK));
        assertThat(withRevoked(
                        "b",
                        Copy.State.WAITING,
                        0,
                        new DeviceState(Link.STANDALONE, true, false, Disk.UP_TO_DATE, Disk.OUTDATED, false)))
                .isEqualTo(CopyStep.WAIT);
    }

    @Test
    void onlyACurrentPeerTakesOverFromARevokedOwnerButEveryOneDisconnects() {
        var connected = new DeviceState(Link.CONNECTED, false, true, Disk.UP_TO_DATE, Disk.UP_TO_DATE, false);
        var alone = new DeviceState(Link.STANDALONE, false, false, Disk.UP_TO_DATE, Disk.UNKNOWN, false);

        assertThat(List.of(Copy.State.CURRENT, Copy.State.JOINING))
                .allMatch(state -> withRevoked("a", state, 1, connected).action() == CopyStep.Action.DISCONNECT);
        assertThat(withRevoked("a", Copy.State.CURRENT, 1, alone))
                .isEqualTo(new CopyStep(Transition.TAKE_OVER, CopyStep.Action.PROMOTE_ALONE));
        assertThat(withRevoked("a", Copy.State.JOINING, 1, alone)).isEqualTo(CopyStep.WAIT);
    }

    private static CopyStep withRevoked(String node, Copy.State peer, int self, DeviceState device) {
        VolumeRecord record =
                new VolumeRecord(5, List.of(OWNER, JOINING.in(peer)), List.of(), true, List.of()).revoking(node);
        return new CopyPlan(
                        record,
                        Simulation.spec("", ""),
                        record.copies().get(self),
                        EnumSet.of(Fact.HAS_STORAGE, Fact.MOUNTED))
                .next(device);
    }
}
