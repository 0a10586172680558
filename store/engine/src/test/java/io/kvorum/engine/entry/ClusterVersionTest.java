package io.kvorum.engine.entry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.engine.SimulatedLog;
import io.kvorum.engine.TestStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.engine.state.CurrentReplica;
import io.kvorum.engine.state.LayeredState;
import io.kvorum.model.Bytes;
import io.kvorum.mvcc.Command;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.storage.Changes;
import io.kvorum.raft.LogPosition;
import io.kvorum.raft.LogUnavailable;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterVersionTest {
    private static final OptionalLong OFF = ClusterVersion.ask(_ -> {
        throw new LogUnavailable("off");
    });
    private static final OptionalLong SECOND = ClusterVersion.ask(_ -> Bytes.wrap(new byte[] {1}));
    private static final OptionalLong THIS =
            ClusterVersion.ask(_ -> new ClusterVersion(List::of, () -> 0, _ -> {}).answer());

    @TempDir
    private Path directory;

    private final AtomicLong recorded = new AtomicLong();

    private ClusterVersion beside(OptionalLong... others) {
        var version = new ClusterVersion(() -> List.of(others), recorded::get, recorded::set);
        version.update();
        return version;
    }

    @Test
    void versionIsRaisedOnlyWhenEveryMemberReportsIt() {
        for (OptionalLong other : List.of(OFF, SECOND)) {
            assertThat(beside(THIS, other).current()).isEqualTo(1);
        }
        assertThat(recorded).hasValue(0);

        assertThat(beside(THIS, THIS).current()).isEqualTo(ClusterVersion.SUPPORTED);
    }

    @Test
    void recordedVersionHoldsWhileAMemberIsDown() {
        recorded.set(ClusterVersion.SUPPORTED);

        assertThat(beside(THIS, OFF).current()).isEqualTo(ClusterVersion.SUPPORTED);
    }

    @Test
    void queriesKeepTheCodesThatThePreviousReleaseSends() {
        assertThat(Stream.of(0L, 1L, 2L, 3L).map(below -> {
                    var query = new ByteWriter(16);
                    query.number(Long.MAX_VALUE - below);
                    return MemberQuery.of(query.toBytes());
                }))
                .containsExactly(
                        MemberQuery.VERSION, MemberQuery.LEASE_RENEWAL, MemberQuery.DEFRAGMENTATION, MemberQuery.HASH);
    }

    @Test
    void entriesHaveChecksumsOnceTheVersionIsRaisedAndTheVersionSurvivesARestart() {
        var log = new SimulatedLog(1);
        try (TestStore script = TestStore.on(EngineConfig.in(directory), log)) {
            script.put("a", "1");
            script.store().clusterVersion().update();
            script.put("a", "2");
        }
        try (TestStore script = TestStore.on(EngineConfig.in(directory), log)) {
            script.store().clusterVersion().update();
            script.put("a", "3");
        }

        assertThat(log.entries()).extracting(entry -> (int) entry.entry().at(0)).containsExactly(1, 1, 2, 2);
    }

    @Test
    void everyChangedBitOfAnEntryIsDetected() {
        var entry = new Entry(new Entry.Id(1, 2), Instant.EPOCH, 0, new Command.LeaseGrant(new LeaseId(7), 60));
        Bytes intact = EntryCodec.encode(entry, true);
        assertThat(EntryCodec.decode(intact)).isEqualTo(entry);

        for (int bit = 0; bit < intact.length() * 8; bit++) {
            byte[] changed = intact.toByteArray();
            changed[bit / 8] ^= (byte) (1 << bit % 8);
            assertThatThrownBy(() -> EntryCodec.decode(Bytes.wrap(changed))).isInstanceOf(EntryCodec.Unreadable.class);
        }
    }

    @Test
    void newerVersionIsRejectedInTheLogAndInTheFile() {
        var newer = new Command.RaiseClusterVersion(ClusterVersion.SUPPORTED + 1);
        Bytes entry = EntryCodec.encode(new Entry(new Entry.Id(1, 2), Instant.EPOCH, 0, newer), true);
        assertThatThrownBy(() -> EntryCodec.decode(entry)).hasMessageContaining("upgrade this server");

        try (var replica = new CurrentReplica(EngineConfig.in(directory), _ -> {})) {
            replica.get().write(writer -> {
                try (LayeredState state = writer.state()) {
                    var changes = new Changes(state);
                    writer.apply(newer, changes, false);
                    writer.commit(changes, new LogPosition(1, 1));
                }
            });
            replica.get().flush();
        }
        assertThatThrownBy(() -> TestStore.in(directory)).hasMessageContaining("upgrade this server");
    }

    @Test
    void aMemberThatMayRollBackKeepsTheVersion() {
        var held = new ClusterVersion(List::of, recorded::get, recorded::set);
        long before = recorded.get();
        held.holdWhile(() -> true);
        held.update();
        new ClusterVersion(() -> List.of(ClusterVersion.ask(_ -> held.answer())), recorded::get, recorded::set)
                .update();
        assertThat(recorded).hasValue(before);

        held.holdWhile(() -> false);
        held.update();
        assertThat(recorded).hasValue(ClusterVersion.SUPPORTED);
    }
}
