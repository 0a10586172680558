package io.kvorum.engine;

import io.kvorum.backend.BackendException;
import io.kvorum.engine.entry.ByteReader;
import io.kvorum.engine.entry.ByteWriter;
import io.kvorum.model.Bytes;
import io.kvorum.model.Revision;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.mvcc.Alarm;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.ReplicatedLog;
import io.kvorum.store.Fence;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the hashes of the members' histories, like etcd's corruption check. Runs on a dedicated thread of the leader, soon after its
 * election and then every few minutes. Raises the CORRUPT alarm, which stops the whole cluster, for each member that differs from the
 * majority, or for all members if there is no majority.
 */
final class CorruptionCheck implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(CorruptionCheck.class);
    private static final Duration AFTER_ELECTION = Duration.ofSeconds(20);
    private static final Duration EVERY = Duration.ofMinutes(5);
    private static final Duration SHORTEST_TIMEOUT = Duration.ofSeconds(30);
    private static final long SLOWEST_BYTES_PER_SECOND = 2_000_000;

    private final ReplicatedLog log;
    private final Maintenance maintenance;
    private final Function<MemberId, String> names;
    private final LongSupplier sizeBytes;
    private final BackgroundTask task;
    /** Limits concurrent hash computations, because each reads the whole history. Only the leader requests a hash. */
    private final Semaphore hashing = new Semaphore(2);

    private volatile boolean isLeading;

    /** The members that differed at the last check. Used only by the task. */
    private List<MemberId> differing = List.of();

    CorruptionCheck(
            ReplicatedLog log, Maintenance maintenance, Function<MemberId, String> names, LongSupplier sizeBytes) {
        this.log = log;
        this.maintenance = maintenance;
        this.names = names;
        this.sizeBytes = sizeBytes;
        this.task = BackgroundTask.named("corruption-check")
                .after(AFTER_ELECTION)
                .every(() -> isLeading ? EVERY : AFTER_ELECTION)
                .backoff(AFTER_ELECTION, EVERY)
                .deadline(Duration.ofHours(1))
                .expecting(StoreException.class, LogUnavailable.class, BackendException.class)
                .start(this::checkIfLeading);
    }

    void leadership(@Nullable Fence fence) {
        isLeading = fence != null;
    }

    private void checkIfLeading() {
        List<MemberId> odd = isLeading ? check() : List.of();
        if (!odd.isEmpty() && !odd.equals(differing)) {
            logger.atError()
                    .addKeyValue("members", odd.stream().map(names).toList())
                    .log("corruption check found different hashes on the members");
        }
        differing = odd;
    }

    /**
     * Returns the members that differ, and raises the alarm for them. Skips members that do not respond or have another compaction
     * revision. Two checks must agree, because the alarm stops the cluster.
     */
    List<MemberId> check() {
        if (log.members().size() < 2 || compare().isEmpty()) {
            return List.of();
        }
        List<MemberId> odd = compare();
        for (MemberId member : odd) {
            Alarm alarm = new Alarm(member.value(), Alarm.Kind.CORRUPT);
            if (!maintenance.alarms().contains(alarm)) {
                maintenance.raise(alarm);
            }
        }
        return odd;
    }

    private List<MemberId> compare() {
        Maintenance.HistoryHash own = maintenance.hashHistory(Revision.ZERO);
        Map<MemberId, Integer> hashes = new HashMap<>();
        hashes.put(log.self(), own.hash());
        for (Member member : log.members()) {
            if (!member.id().equals(log.self())) {
                Integer hash = hashAt(member.id(), own);
                if (hash != null) {
                    hashes.put(member.id(), hash);
                }
            }
        }
        return odd(hashes);
    }

    private static List<MemberId> odd(Map<MemberId, Integer> hashes) {
        Map<Integer, Integer> votes = new HashMap<>();
        hashes.values().forEach(hash -> votes.merge(hash, 1, Integer::sum));
        List<MemberId> odd = new ArrayList<>();
        hashes.forEach((member, hash) -> {
            if (2 * votes.getOrDefault(hash, 0) <= hashes.size()) {
                odd.add(member);
            }
        });
        odd.sort(Comparator.comparing(MemberId::value, Long::compareUnsigned));
        return odd;
    }

    /** Returns null if the member cannot hash the same range of history. */
    private @Nullable Integer hashAt(MemberId member, Maintenance.HistoryHash own) {
        ByteWriter question = new ByteWriter(16);
        question.number(own.upTo().value());
        try {
            Bytes answer = log.ask(member, question.toBytes(), timeout());
            if (answer.isEmpty()) {
                return null;
            }
            ByteReader in = new ByteReader(answer);
            long upTo = in.number();
            long compacted = in.number();
            int hash = (int) in.number();
            return upTo == own.upTo().value() && compacted == own.compacted().value() ? hash : null;
        } catch (LogUnavailable e) {
            return null;
        }
    }

    /**
     * Grows with the database, because a member reports no progress. Waiting beyond the interval is useless: the API server compacts as
     * often by default, and hashes from before and after a compaction cannot be compared.
     */
    private Duration timeout() {
        Duration timeout = SHORTEST_TIMEOUT.plusSeconds(sizeBytes.getAsLong() / SLOWEST_BYTES_PER_SECOND);
        return timeout.compareTo(EVERY) < 0 ? timeout : EVERY;
    }

    /** Handles the leader's hash request. Returns empty bytes if this member cannot compute the hash. */
    Bytes answer(Bytes question) {
        Revision upTo = new Revision(new ByteReader(question).number());
        if (!hashing.tryAcquire()) {
            return Bytes.EMPTY;
        }
        try {
            Maintenance.HistoryHash own = maintenance.hashHistory(upTo);
            ByteWriter answer = new ByteWriter(16);
            answer.number(own.upTo().value());
            answer.number(own.compacted().value());
            answer.number(own.hash());
            return answer.toBytes();
        } catch (StoreException e) {
            return Bytes.EMPTY;
        } finally {
            hashing.release();
        }
    }

    @Override
    public void close() {
        task.cancel();
    }
}
