package io.kvorum.engine.lease;

import io.kvorum.engine.entry.MemberQuery;
import io.kvorum.model.Bytes;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.ReplicatedLog;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Forwards a follower's lease renewals to the leader outside the Raft log, so that no member writes them to disk. Thread-safe. */
public final class ForwardedRenewals {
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
            return asking.apply(leader, MemberQuery.LEASE_RENEWAL.with(id.value()))
                    .equals(RENEWED);
        } catch (LogUnavailable _) {
            return false;
        } finally {
            turn.release();
        }
    }

    /** Responds to a follower's renewal query. */
    public static Bytes answer(Bytes query, Predicate<LeaseId> renewInMemory) {
        return renewInMemory.test(new LeaseId(MemberQuery.arguments(query).number())) ? RENEWED : Bytes.EMPTY;
    }
}
