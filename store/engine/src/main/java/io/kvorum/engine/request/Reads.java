package io.kvorum.engine.request;

import io.kvorum.backend.BackendException;
import io.kvorum.engine.state.CurrentReplica;
import io.kvorum.engine.state.Health;
import io.kvorum.engine.state.LayeredState;
import io.kvorum.engine.state.Replica;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.statemachine.HistoryReader;
import io.kvorum.mvcc.statemachine.ReadBudget;
import io.kvorum.mvcc.storage.RecordMissing;
import io.kvorum.mvcc.storage.StoredState;
import io.kvorum.store.Consistency;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads the local replica at one revision while writes and compactions continue. Thread-safe. */
public final class Reads {
    /** Reads at one revision. */
    public interface Look<A> {
        A at(Revision revision, HistoryReader reader, StoredState state);
    }

    public record Parts(CurrentReplica currentReplica, Health health, Quota quota, ReadBarrierBatcher readRounds) {}

    public record Read<A>(Revision newest, A result) {}

    private final CurrentReplica currentReplica;
    private final Health health;
    private final Quota quota;
    private final ReadBarrierBatcher readRounds;
    private final Duration requestDeadline;
    private final Consumer<BackendException.Corrupt> onDamage;

    public Reads(Parts parts, Duration requestDeadline, Consumer<BackendException.Corrupt> onDamage) {
        this.currentReplica = parts.currentReplica();
        this.health = parts.health();
        this.quota = parts.quota();
        this.readRounds = parts.readRounds();
        this.requestDeadline = requestDeadline;
        this.onDamage = onDamage;
    }

    /** @param asked the revision to read; {@link Revision#ZERO} means the newest */
    public <A> Read<A> read(Revision asked, Consistency consistency, Look<A> look) {
        health.rejectReadsIfStopped();
        quota.rejectWhenCorrupt();
        switch (consistency) {
            case LINEARIZABLE -> readRounds.await();
            case SERIALIZABLE -> {}
        }
        long deadline = System.nanoTime() + requestDeadline.toNanos();
        while (true) {
            Optional<Read<A>> answered = tryToRead(asked, look);
            if (answered.isPresent()) {
                return answered.get();
            }
            if (System.nanoTime() > deadline) {
                throw new StoreException.TimedOut("a read", requestDeadline);
            }
        }
    }

    /** Attempts one read. Returns empty if a compaction or a replacement of the replica invalidated the read; the caller then retries. */
    private <A> Optional<Read<A>> tryToRead(Revision asked, Look<A> look) {
        health.rejectReadsIfStopped();
        Replica replica = currentReplica.get();
        Revision newest = replica.newest();
        boolean isNewest = asked.equals(Revision.ZERO);
        Revision at = isNewest ? newest : asked;
        if (newest.isBefore(at)) {
            throw new StoreException.FutureRevision(at, newest);
        }
        rejectCompacted(at, isNewest, replica);
        try (LayeredState state = replica.state(requestDeadline)) {
            A answer = look.at(at, replica.reader(), state);
            rejectCompacted(at, isNewest, replica);
            return at.isBefore(replica.compacted()) ? Optional.empty() : Optional.of(new Read<>(newest, answer));
        } catch (ReadBudget.Exceeded e) {
            throw new StoreException.ResponseTooLarge(String.valueOf(e.getMessage()));
        } catch (RecordMissing e) {
            rejectCompacted(at, isNewest, replica);
            if (at.isBefore(replica.compacted())) {
                return Optional.empty();
            }
            onDamage.accept(new BackendException.Corrupt(replica.directory(), String.valueOf(e.getMessage())));
            throw new StoreException.Stopped(String.valueOf(e.getMessage()));
        } catch (BackendException.Closed e) {
            return Optional.empty();
        } catch (BackendException.TooManyViews e) {
            throw new StoreException.Busy();
        } catch (BackendException e) {
            throw new StoreException.Stopped(String.valueOf(e.getMessage()));
        }
    }

    private static void rejectCompacted(Revision at, boolean isNewest, Replica replica) {
        Revision compacted = replica.compacted();
        if (!isNewest && at.isBefore(compacted)) {
            throw new StoreException.Compacted(compacted);
        }
    }
}
