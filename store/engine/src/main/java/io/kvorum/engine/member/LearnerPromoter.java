package io.kvorum.engine.member;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.mvcc.MemberRecord;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.ReplicatedLog;
import io.kvorum.store.Fence;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Promotes learners that were added as voting members once they have caught up. Adds a member again if the leader failed in the middle
 * of its promotion. Runs on a dedicated thread; a follower only observes, so that it can take over when it becomes the leader.
 */
public final class LearnerPromoter implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(LearnerPromoter.class);
    private static final Duration PROMOTION_INTERVAL = Duration.ofMillis(100);
    /** The polling interval while this member has nobody to promote, long enough to have no noticeable cost. */
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final ReplicatedLog log;
    private final Supplier<List<MemberRecord>> records;
    private final BackgroundTask task;
    /** The members that were seen waiting for promotion. */
    private final Set<MemberId> learners = new HashSet<>();
    /** The members that were seen before they published their names, so that the log shows only their IDs. */
    private final Set<Long> unnamed = new HashSet<>();

    private volatile boolean isLeading;
    /** Used only by the task. */
    private boolean isPromoting;

    public LearnerPromoter(ReplicatedLog log, Supplier<List<MemberRecord>> records) {
        this.log = log;
        this.records = records;
        this.task = BackgroundTask.named("learner-promoter")
                .after(IDLE_INTERVAL)
                .every(() -> isPromoting ? PROMOTION_INTERVAL : IDLE_INTERVAL)
                .start(this::look);
    }

    public void leadership(@Nullable Fence fence) {
        isLeading = fence != null;
    }

    private void look() {
        isPromoting = false;
        for (MemberRecord record : records.get()) {
            if (record.name().isEmpty()) {
                unnamed.add(record.id());
            } else if (unnamed.remove(record.id())) {
                logger.atInfo()
                        .addKeyValue("member", new MemberId(record.id()))
                        .addKeyValue("name", record.name())
                        .log("a new member has published its name");
            }
            if (record.isVoteDue()) {
                try {
                    lookAfter(record);
                } catch (LogUnavailable | IllegalArgumentException e) {
                    logger.atDebug()
                            .addKeyValue("member", nameOf(record))
                            .addKeyValue("reason", e.getMessage())
                            .log("cannot promote the learner yet");
                }
            }
        }
    }

    private void lookAfter(MemberRecord record) {
        MemberId id = new MemberId(record.id());
        Optional<Member> known =
                log.members().stream().filter(one -> one.id().equals(id)).findFirst();
        if (known.isPresent() && known.get().isLearner()) {
            learners.add(id);
        }
        if (!isLeading) {
            return;
        }
        isPromoting |= known.map(Member::isLearner).orElseGet(() -> learners.contains(id));
        if (known.isEmpty()) {
            if (!learners.contains(id)) {
                return; // the record is outdated, for example from a restored snapshot
            }
            InetSocketAddress address = PeerUrls.address(record.peerUrls());
            log.addLearner(new Member(id, address, true), TIMEOUT);
        } else if (known.get().isLearner()
                && log.progress(id, PROMOTION_INTERVAL.multipliedBy(5)).isCaughtUp()) {
            log.promote(id, TIMEOUT);
            logger.atInfo()
                    .addKeyValue("member", nameOf(record))
                    .addKeyValue("address", String.join(",", record.peerUrls()))
                    .log("promoted the learner to a voting member");
        }
    }

    private static String nameOf(MemberRecord record) {
        return record.name().isEmpty() ? new MemberId(record.id()).toString() : record.name();
    }

    @Override
    public void close() {
        task.cancel();
    }
}
