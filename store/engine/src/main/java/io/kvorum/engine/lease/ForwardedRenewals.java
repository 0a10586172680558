package io.kvorum.engine.lease;

import io.kvorum.engine.entry.ByteReader;
import io.kvorum.engine.entry.ByteWriter;
import io.kvorum.model.Bytes;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.ReplicatedLog;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Forwards a follower's lease renewals to the leader outside the Raft log, so that no member writes them to disk. Thread-safe. */
public final class ForwardedRenewals {
    /** The number that identifies a renewal query. Earlier releases treat this number as a future revision and send an empty response. */
    private static final long QUESTION = Long.MAX_VALUE - 1;

    private static final Bytes RENEWED = Bytes.utf8("renewed");
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final Supplier<Leadership> leadership;
    private final BiFunction<MemberId, Bytes, Bytes> asking;
    /**
     * Allows one forwarded renewal at a time, because the leader handles only a few concurrent queries. Further renewals are batched
     * through the Raft log.
     */
    private final Semaphore turn = new Semaphore(1);

    ForwardedRenewals(Supplier<Leadership> leadership, BiFunction<MemberId, Bytes, Bytes> asking) {
        this.leadership = leadership;
        this.asking = asking;
    }

    static ForwardedRenewals of(ReplicatedLog log) {
        return new ForwardedRenewals(log::leadership, (member, question) -> log.ask(member, question, TIMEOUT));
    }

    /**
     * Asks the leader to renew the lease. Returns false if the leader did not confirm the renewal, which must then go through the Raft
     * log.
     */
    boolean renewAtLeader(LeaseId id) {
        Leadership now = leadership.get();
        MemberId leader = now.leader();
        if (leader == null || now.isSelf() || !turn.tryAcquire()) {
            return false;
        }
        try {
            var question = new ByteWriter(32);
            question.number(QUESTION);
            question.number(id.value());
            return asking.apply(leader, question.toBytes()).equals(RENEWED);
        } catch (LogUnavailable _) {
            return false;
        } finally {
            turn.release();
        }
    }

    /** Responds to a follower's renewal query. Returns empty for another type of query. */
    public static Optional<Bytes> answer(Bytes question, Predicate<LeaseId> renewInMemory) {
        var in = new ByteReader(question);
        return in.number() == QUESTION
                ? Optional.of(renewInMemory.test(new LeaseId(in.number())) ? RENEWED : Bytes.EMPTY)
                : Optional.empty();
    }
}
