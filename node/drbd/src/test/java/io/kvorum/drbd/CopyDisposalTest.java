package io.kvorum.drbd;

import static io.kvorum.drbd.Volumes.copy;
import static io.kvorum.drbd.Volumes.record;
import static io.kvorum.replication.Copy.State.CURRENT;
import static io.kvorum.replication.Copy.State.STALE;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.drbd.CopyDisposal.Erase;
import io.kvorum.drbd.CopyDisposal.Keep;
import io.kvorum.drbd.CopyDisposal.Stopped;
import io.kvorum.drbd.CopyDisposal.Wait;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.VolumeRecord;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CopyDisposalTest {
    private static final VolumeRecord BEFORE = record(5, copy("a", CURRENT), copy("b", CURRENT));
    private static final VolumeRecord REPLACED = record(20, copy("a", CURRENT), copy("c", CURRENT));
    private static final Stopped B = new Stopped("b".repeat(16), "b", Optional.of(BEFORE), true);

    @Test
    void everyCopyOfADeletedVolumeIsKeptButOnlyACurrentOneIsComplete() {
        assertThat(whenDeleted(BEFORE)).isEqualTo(new Keep(true));
        assertThat(whenDeleted(record(6, copy("a", CURRENT), copy("b", STALE)))).isEqualTo(new Keep(false));
        assertThat(whenDeleted(REPLACED)).isEqualTo(new Keep(false));
    }

    @Test
    void theVolumeOfAnAbandonedRestoreIsNotComplete() {
        ReplicatedVolume deleted = Volumes.of(BEFORE, 0, true);
        var abandoned = new ReplicatedVolume(deleted.name(), BEFORE, deleted.spec(), deleted.reports(), true);

        assertThat(CopyDisposal.of(abandoned, B, false)).isEqualTo(new Keep(false));
    }

    @Test
    void aDeletedVolumeIsErasedOnlyOnRequest() {
        assertThat(CopyDisposal.of(Volumes.of(BEFORE, 0, true), B, true)).isInstanceOf(Erase.class);
    }

    @Test
    void aReplacedCopyIsErasedOnlyWhenTwoOthersAreCurrent() {
        assertThat(whenReplaced(record(9, copy("a", CURRENT), copy("c", STALE)), B))
                .isEqualTo(new Wait());
        assertThat(whenReplaced(REPLACED.restored(), B)).isEqualTo(new Wait());
        assertThat(whenReplaced(REPLACED, B)).isInstanceOf(Erase.class);
    }

    @Test
    void aCopyIsKeptIfAPromotionHasGivenUpItsWritesOrItsHistoryIsUnknown() {
        long forced = BEFORE.forcedTo(BEFORE.owner()).epoch();

        assertThat(whenReplaced(record(forced + 9, copy("a", CURRENT), copy("c", CURRENT)), B))
                .isEqualTo(new Keep(false));
        assertThat(whenReplaced(REPLACED, new Stopped(B.id(), "b", Optional.empty(), true)))
                .isEqualTo(new Keep(false));
        assertThat(whenReplaced(REPLACED, new Stopped(B.id(), "b", B.stored(), false)))
                .isEqualTo(new Keep(false));
    }

    private static CopyDisposal whenDeleted(VolumeRecord record) {
        return CopyDisposal.of(Volumes.of(record, 0, true), B, false);
    }

    private static CopyDisposal whenReplaced(VolumeRecord record, Stopped copy) {
        return CopyDisposal.of(Volumes.of(record, 0, false), copy, false);
    }
}
