package io.kvorum.simulation;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.FrozenClock;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.model.Bytes;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Event;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.LogPosition;
import io.kvorum.raft.StateMachine;
import io.kvorum.store.Consistency;
import io.kvorum.store.Revisioned;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchBatch;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.WatchStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One member across all its starts and crashes: the real store on the simulated log. After each log operation it compares the store with
 * those of the other members. Not thread-safe.
 */
final class SimulatedMember implements RaftPeer.Host {
    /** In real time, and never reached, because the log times calls out in virtual time. */
    private static final Duration REQUEST_DEADLINE = Duration.ofMinutes(2);

    final int id;
    final SimulatedDiskLog journal;
    private final SimulationContext world;
    private final Path directory;
    private final long historyBytes;
    private @Nullable Running running;
    private long seen = 1;
    /** The revision that must survive a crash: the last one seen at a flush. */
    private long flushed = 1;

    private long compacted;
    private int directories;
    private @Nullable Path oldCopy;
    private @Nullable LogPosition lastApplied;
    private int starts;
    private int installs;

    /** The member from a start to a crash. */
    record Running(
            EmbeddedStore store, MemberLog log, StateMachine machine, RaftPeer peer, Calls calls, LeaseTimer keeper) {}

    private @Nullable WatchStream observer;
    private @Nullable Bytes proposing;

    SimulatedMember(int id, Membership membership, SimulationContext world) {
        this.id = id;
        this.world = world;
        this.journal = new SimulatedDiskLog(membership);
        this.directory = world.scratch().resolve("member-" + id);
        this.historyBytes = world.agenda().chance(0.5) ? world.agenda().between(500, 20_000) : 1 << 20;
    }

    boolean isUp() {
        return running != null;
    }

    Running running() {
        return Objects.requireNonNull(running, "the member is up");
    }

    EmbeddedStore store() {
        return running().store();
    }

    Calls calls() {
        return running().calls();
    }

    /** The last revision this member has published. */
    long seen() {
        return seen;
    }

    int starts() {
        return starts;
    }

    int installs() {
        return installs;
    }

    void start() {
        starts++;
        boolean answersBarriersItself = world.mutant() == Mutant.READS_STALE && id % 2 == 0;
        MemberLog log = new MemberLog(id, world.bell(), answersBarriersItself);
        int thisStart = starts;
        EmbeddedStore store = FrozenClock.open(config(), log, world.agenda(), flush -> flushLater(flush, thisStart));
        if (oldCopy != null && world.mutant() == Mutant.FORGETS_WHAT_IT_APPLIED) {
            log.machine().loadSnapshot(ownCopy(oldCopy));
        }
        RaftPeer peer = new RaftPeer(world.agenda(), world.network(), id, journal, this);
        Calls calls = new Calls(world.bell(), log, peer, entry -> proposing = entry);
        LeaseTimer keeper = new LeaseTimer(world, id, peer::propose);
        running = new Running(store, log, log.machine(), peer, calls, keeper);
        long revision = revision();
        Violation.unless(
                revision >= flushed && revision <= seen,
                "what is on disk survives a crash",
                "member %d: %d after %d, of which %d were on disk",
                id,
                revision,
                seen,
                flushed);
        seen = revision;
        flushed = revision;
        compacted = store.status().compacted().value();
        observe(seen + 1);
        checkState();
        peer.start();
        keeper.start();
    }

    /** The store calls this from several threads, but only from the simulation thread or while that waits. */
    private void flushLater(Runnable flush, int itsStart) {
        long delay = world.agenda().chance(0.2)
                ? world.agenda().between(100_000, 900_000)
                : world.agenda().between(1_000, 100_000);
        world.agenda().in(delay, "flush", () -> {
            if (isUp() && starts == itsStart) {
                flush.run();
                flushed = seen;
            }
        });
    }

    private EngineConfig config() {
        try {
            Files.createDirectories(directory);
            Path library = directory.resolve("lib");
            if (!Files.exists(library)) {
                Files.createSymbolicLink(library, world.library());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return EngineConfig.in(directory).withRequestDeadline(REQUEST_DEADLINE).withHistoryBytes(historyBytes);
    }

    private void observe(long from) {
        observer = store().watch(new WatchRequest(KeyRange.all(), new Revision(from), true));
    }

    private long revision() {
        return store().status().revision().value();
    }

    void crash() {
        Running before = running();
        before.calls().closing();
        before.peer().stop();
        before.keeper().stop();
        lastApplied = before.machine().applied();
        before.store().close();
        before.calls().closed();
        running = null;
        if (world.mutant() == Mutant.DROPS_A_SYNC) {
            journal.crashOfALiar(Math.max(before.peer().applied(), journal.lastIndex() - 6));
        } else {
            journal.crash(world.agenda().random());
        }
    }

    @Override
    public LogPosition applied() {
        LogPosition remembered = lastApplied;
        return world.mutant() == Mutant.FORGETS_WHAT_IT_APPLIED && remembered != null
                ? remembered
                : running().machine().applied();
    }

    @Override
    public void apply(List<StateMachine.Committed> batch) {
        List<Bytes> fresh = new ArrayList<>();
        for (StateMachine.Committed committed : batch) {
            if (world.commits().applied(committed)) {
                fresh.add(committed.entry());
            }
        }
        // Recorded before the state machine applies them, because its events are checked against this.
        fresh.forEach(this::noteEndOfLease);
        running().machine().apply(mutated(batch));
        look();
        if (world.mutant() == Mutant.FORGETS_WHAT_IT_APPLIED && world.agenda().chance(0.1)) {
            Path copy = freshDirectory();
            save(copy);
            oldCopy = copy;
        }
        for (StateMachine.Committed committed : batch) {
            tellKeeper(committed.entry());
        }
        calls().applied(batch.stream().map(StateMachine.Committed::entry).toList());
    }

    private void noteEndOfLease(Bytes entry) {
        LeaseId granted = world.commits().granted(entry);
        if (granted != null) {
            world.leases().granted(granted);
        }
        LeaseId ended = world.commits().ended(entry);
        if (ended != null) {
            world.leases().ended(ended, world.agenda().nowMicros());
        }
    }

    private void tellKeeper(Bytes entry) {
        LeaseId granted = world.commits().granted(entry);
        if (granted != null) {
            running().keeper().granted(granted);
        }
        LeaseId ended = world.commits().ended(entry);
        if (ended != null) {
            running().keeper().ended(ended);
        }
    }

    private List<StateMachine.Committed> mutated(List<StateMachine.Committed> batch) {
        List<StateMachine.Committed> changed = new ArrayList<>();
        for (StateMachine.Committed committed : batch) {
            boolean isWaitedFor = calls().isWaitedFor(committed.entry());
            changed.add(
                    switch (world.mutant()) {
                        case SKIPS_AN_ENTRY ->
                            !isWaitedFor && world.agenda().chance(0.02)
                                    ? new StateMachine.Committed(committed.position(), Bytes.EMPTY)
                                    : committed;
                        case IGNORES_THE_FENCE -> unfenced(committed);
                        case APPLIES_TWICE -> {
                            if (world.agenda().chance(0.02)) {
                                changed.add(committed);
                            }
                            yield committed;
                        }
                        case NONE,
                                DROPS_A_SYNC,
                                CUTS_THE_LOG_TOO_EARLY,
                                FORGETS_WHAT_IT_APPLIED,
                                READS_STALE,
                                EXPIRES_EARLY,
                                LOSES_AN_EVENT,
                                RESUMES_TOO_LATE -> committed;
                    });
        }
        return changed;
    }

    private StateMachine.Committed unfenced(StateMachine.Committed committed) {
        long fence = world.commits().fence(committed.entry());
        LogPosition position = committed.position();
        return fence == 0
                ? committed
                : new StateMachine.Committed(new LogPosition(fence, position.index()), committed.entry());
    }

    /** Collects the store's published events, and compares the state. */
    private void look() {
        while (takeNext()) {
            // Until no events are left.
        }
        Violation.unless(
                revision() == seen, "every revision is published", "member %d is at %d, saw %d", id, revision(), seen);
        long nowCompacted = store().status().compacted().value();
        Violation.unless(
                nowCompacted >= compacted, "revisions never go back", "member %d compacted %d", id, nowCompacted);
        compacted = nowCompacted;
        checkState();
    }

    private boolean takeNext() {
        try {
            Optional<WatchBatch> batch = Objects.requireNonNull(observer).next(Duration.ZERO);
            batch.ifPresent(this::take);
            return batch.isPresent();
        } catch (StoreException.Compacted e) {
            long now = e.compacted().value();
            Violation.unless(now > seen + 1, "compaction answers", "member %d at %d: %s", id, seen, e);
            seen = now;
            observe(seen + 1);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private void take(WatchBatch batch) {
        SortedMap<Long, List<Event>> revisions = new TreeMap<>();
        for (Event event : batch.events()) {
            revisions
                    .computeIfAbsent(event.now().modified().value(), revision -> new ArrayList<>())
                    .add(event);
        }
        revisions.forEach((revision, events) -> {
            Violation.unless(
                    revision == seen + 1, "every revision is published", "member %d: %d after %d", id, revision, seen);
            world.history().published(id, revision, events);
            seen = revision;
        });
        Violation.unless(
                batch.upTo().value() == seen, "every revision is published", "member %d at %d: %s", id, seen, batch);
    }

    private void checkState() {
        Revisioned<OperationResult.OfRange> all =
                store().range(new Operation.Range(KeyRange.all()), Consistency.SERIALIZABLE);
        Violation.unless(
                all.revision().value() == seen
                        && all.answer().items().equals(world.history().items(seen, KeyRange.all())),
                "equal state at equal revision",
                "member %d at %d has %s at %s, the history has %s",
                id,
                seen,
                all.answer().items(),
                all.revision(),
                world.history().items(seen, KeyRange.all()));
    }

    /** The compaction revision of this member. */
    long compacted() {
        return compacted;
    }

    @Override
    public void leadership(Leadership leadership) {
        running().log().lead(leadership);
        running().keeper().leadership(leadership);
    }

    @Override
    public void members(Membership membership) {
        running().log().machine().membersChanged(running().log().members());
    }

    @Override
    public LogPosition save(Path target) {
        LogPosition position = running().machine().saveSnapshot(target);
        flushed = seen;
        return position;
    }

    @Override
    public void persist() {
        if (world.mutant() != Mutant.CUTS_THE_LOG_TOO_EARLY) {
            running().machine().persist();
            flushed = seen;
        }
    }

    @Override
    public void load(Path source, LogPosition position) {
        installs++;
        long before = seen;
        running().machine().loadSnapshot(ownCopy(source));
        look();
        Violation.unless(seen >= before, "revisions never go back", "member %d: %d after %d", id, seen, before);
        flushed = seen;
        LogPosition reached = running().machine().applied();
        Violation.unless(reached.equals(position), "a snapshot says how far it goes", "%s, not %s", reached, position);
    }

    @Override
    public Path freshDirectory() {
        try {
            return Files.createDirectories(world.scratch().resolve("snapshot-" + id + "-" + ++directories));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A state machine keeps the files that it loads, and here several load the same snapshot. */
    private Path ownCopy(Path snapshot) {
        Path copy = freshDirectory();
        try (Stream<Path> files = Files.list(snapshot)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
            return copy;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The entry that the call just started has proposed; null if none. */
    @Nullable
    Bytes takeProposing() {
        Bytes its = proposing;
        proposing = null;
        return its;
    }
}
