package io.kvorum.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.replication.Copy.State;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class VolumeRecordTest {
    private static final Copy OWNER = copy("a", State.CURRENT);

    private static Copy copy(String node, State state) {
        return new Copy(node.repeat(16), node, state, false);
    }

    @ParameterizedTest
    @EnumSource
    void neitherAStrangerNorARetiredCopyChangesTheCopies(Transition transition) {
        var record = new VolumeRecord(
                5, List.of(OWNER, copy("b", State.CURRENT)), List.of(copy("c", State.STALE)), true, List.of());

        assertThat(record.apply("d".repeat(16), 5, transition, Simulation.spec("", "")))
                .isEmpty();
        assertThat(record.apply("c".repeat(16), 5, transition, Simulation.spec("", ""))
                        .orElse(record)
                        .copies())
                .isEqualTo(record.copies());
    }

    @ParameterizedTest
    @CsvSource({"STALE, true", "WAITING, true", "JOINING, false", "CURRENT, false"})
    void aPeerThatMayHaveLaterWritesIsNotReplaced(State state, boolean isReplaced) {
        Copy peer = copy("b", state);
        var spec = new VolumeSpec(
                new VolumeSpec.Storage(17_000, "", 1),
                1,
                new VolumeSpec.Placement("", "", peer.id(), copy("c", State.NEW)),
                0,
                "",
                false);

        assertThat(VolumeRecord.of(List.of(OWNER, peer))
                        .apply(OWNER.id(), 1, Transition.REPLACE, spec)
                        .isPresent())
                .isEqualTo(isReplaced);
    }

    @Test
    void aRecalledReplacementRetiresThePreviousPeerAndCreatesNoStorage() {
        var stored = new VolumeRecord(9, List.of(OWNER, copy("c", State.NEW)), List.of(), true, List.of());

        VolumeRecord record = VolumeRecord.of(List.of(OWNER, copy("b", State.CURRENT)))
                .restored()
                .recall(OWNER.id(), stored);

        assertThat(record.peer()).contains(copy("c", State.STALE));
        assertThat(record.retired()).containsExactly(copy("b", State.STALE));
    }

    @Test
    void aCopyThatIsPromotedAfterARestoreIsNotFormatted() {
        assertThat(VolumeRecord.of(List.of(OWNER)).restored().forcedTo(OWNER).formatted())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "{}", "[]", "{\"epoch\": 1, \"copies\": [null]}"})
    void aDamagedRecordIsNoRecord(String text) {
        assertThat(ReplicationJson.read(text, VolumeRecord.class)).isEmpty();
    }
}
