package io.kvorum.engine.entry;

import io.kvorum.model.Bytes;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.ReplicatedLog;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The version of the Raft entry formats and apply rules that all members support. A member stops at an entry that it cannot decode, so a
 * new kind of entry is proposed only once the cluster has reached the version that introduced it. The leader raises the version through
 * the Raft log. Thread-safe.
 */
public final class ClusterVersion implements AutoCloseable {
    static final long FIRST = 1;
    public static final long ETCD_TXN_RULES = 2;
    /** The version that adds checksums to entries. It is also the first version that is recorded in the log. */
    public static final long ENTRY_CHECKSUMS = 3;

    static final long SUPPORTED = ENTRY_CHECKSUMS;

    private static final Logger LOG = LoggerFactory.getLogger(ClusterVersion.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final Supplier<List<OptionalLong>> others;
    private final LongSupplier recorded;
    private final LongConsumer raise;
    private final BackgroundTask task;
    private volatile BooleanSupplier isHeld = () -> false;

    /**
     * @param others queries the version of each other member; empty for one that does not respond
     * @param raise proposes a version if this member is the leader
     */
    public ClusterVersion(Supplier<List<OptionalLong>> others, LongSupplier recorded, LongConsumer raise) {
        this.others = others;
        this.recorded = recorded;
        this.raise = raise;
        this.task = BackgroundTask.named("cluster-version")
                .after(INTERVAL)
                .every(INTERVAL)
                .backoff(INTERVAL, INTERVAL)
                .expecting(StoreException.class, LogUnavailable.class)
                .build(this::update);
    }

    public static List<OptionalLong> ofOtherMembers(ReplicatedLog log) {
        return log.members().stream()
                .map(Member::id)
                .filter(member -> !member.equals(log.self()))
                .map(member -> ofMember(log, member))
                .toList();
    }

    /** Returns empty if the member does not respond. */
    public static OptionalLong ofMember(ReplicatedLog log, MemberId member) {
        return ask(question -> log.ask(member, question, TIMEOUT));
    }

    static OptionalLong ask(UnaryOperator<Bytes> member) {
        try {
            Bytes answer = member.apply(MemberQuery.VERSION.with());
            return OptionalLong.of(new ByteReader(answer).number() + 1);
        } catch (LogUnavailable _) {
            return OptionalLong.empty();
        }
    }

    /** Responds to a version query, with the version minus one. */
    public Bytes answer() {
        var answer = new ByteWriter(16);
        answer.number(offered() - 1);
        return answer.toBytes();
    }

    /** Keeps the cluster at its version while the condition holds, so that this member can return to the previous release. */
    public void holdWhile(BooleanSupplier condition) {
        isHeld = condition;
    }

    private long offered() {
        return isHeld.getAsBoolean() ? current() : SUPPORTED;
    }

    /** The reason why this release cannot use data of that version, if there is one. */
    public static Optional<String> problemWith(long version) {
        return version <= SUPPORTED
                ? Optional.empty()
                : Optional.of(("the cluster version is %d, and this release supports up to %d; upgrade this server,"
                                + " or restore a snapshot to roll back")
                        .formatted(version, SUPPORTED));
    }

    /** Queries the members every few seconds, until the cluster has this release's version. */
    public void start() {
        task.start();
    }

    void update() {
        if (!isHeld.getAsBoolean() && recorded.getAsLong() < SUPPORTED && isSupportedByOthers()) {
            raise.accept(SUPPORTED);
        }
        if (current() == SUPPORTED) {
            LOG.atInfo().addKeyValue("version", SUPPORTED).log("the cluster version matches this release");
            task.cancel();
        }
    }

    public long current() {
        return Math.max(FIRST, recorded.getAsLong());
    }

    private boolean isSupportedByOthers() {
        return others.get().stream().allMatch(version -> version.orElse(FIRST) >= SUPPORTED);
    }

    @Override
    public void close() {
        task.cancel();
    }
}
