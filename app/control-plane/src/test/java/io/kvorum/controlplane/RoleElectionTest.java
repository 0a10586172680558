package io.kvorum.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.inmemory.InMemoryStore;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Operation;
import io.kvorum.store.Consistency;
import io.kvorum.store.Fence;
import io.kvorum.store.LeaderRole;
import io.kvorum.store.StoreException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RoleElectionTest {
    private static final LeaderRole ROLE = LeaderRole.SCHEDULER;
    private final InMemoryStore store = new InMemoryStore(1 << 24, InstantSource.system());
    private final Random random = new Random(56);
    private final List<Fence> terms = new ArrayList<>();
    private final RoleElection first = server(Set.of(ROLE));
    private final RoleElection second = server(Set.of(ROLE));

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void nothingIsWrittenWhileTheLeaderRunsAllRoles() {
        Revision before = revision();
        lead(EnumSet.allOf(LeaderRole.class));
        first.step();

        assertThat(revision()).isEqualTo(before);
        assertThat(terms).isEmpty();
    }

    @Test
    void aServerKeepsTheRoleUntilItIsSilent() {
        lead(Set.of());
        for (int step = 0; step < 3 * RoleElection.SILENT_STEPS; step++) {
            first.step();
            second.step();
        }
        assertThat(terms).hasSize(1);

        IntStream.range(0, RoleElection.SILENT_STEPS).forEach(_ -> second.step());
        assertThat(terms.stream().map(this::canWrite)).containsExactly(false, true);
    }

    @Test
    void aResignedRoleIsTakenAtOnce() {
        lead(Set.of());
        first.step();
        first.resign();
        second.step();

        assertThat(terms.stream().map(this::canWrite)).containsExactly(false, true);
    }

    @Test
    void onlyTheNewestTermCanWrite() {
        boolean leaderHasRole = true;
        for (int step = 0; step < 200; step++) {
            if (random.nextInt(5) == 0) {
                leaderHasRole = random.nextBoolean();
                lead(leaderHasRole ? Set.of(ROLE) : Set.of());
            }
            RoleElection running = random.nextBoolean() ? first : second;
            IntStream.range(0, random.nextInt(9)).forEach(_ -> running.step());
            assertThat(terms.stream().filter(this::canWrite))
                    .as("seed 56, step %d", step)
                    .isSubsetOf(leaderHasRole || terms.isEmpty() ? List.of() : List.of(terms.getLast()));
        }
        assertThat(terms).hasSizeGreaterThan(10);
    }

    private RoleElection server(Set<LeaderRole> roles) {
        return new RoleElection(
                store, roles, (_, fence) -> Optional.ofNullable(fence).ifPresent(terms::add), random);
    }

    private void lead(Set<LeaderRole> roles) {
        var fence = new CompletableFuture<Fence>();
        store.onLeadership(fence::complete);
        server(roles).assign(fence.join());
    }

    private Revision revision() {
        return store.range(new Operation.Range(KeyRange.single(ROLE.key())), Consistency.LINEARIZABLE)
                .revision();
    }

    private boolean canWrite(Fence fence) {
        Revision before = revision();
        var txn = new Operation.Txn(List.of(), List.of(new Operation.Put(Key.of("/pod"), Bytes.EMPTY)), List.of());
        try {
            return LeaderRole.txn(store, txn, fence).answer().succeeded();
        } catch (StoreException.Deposed e) {
            assertThat(revision()).isEqualTo(before);
            return false;
        }
    }
}
