package io.kvorum.engine.defrag;

import io.kvorum.engine.defrag.MemberDefragmenter.State;
import io.kvorum.engine.entry.ByteReader;
import io.kvorum.model.Bytes;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.Progress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;

/**
 * The leader's part of automatic defragmentation: selects one member at a time, and only while all members are healthy. It needs no lock
 * in the store, so it also works while a NOSPACE alarm rejects writes. Immutable.
 */
public final class DefragmentationCoordinator {
    private final MemberId self;
    private final BiFunction<MemberId, Bytes, Bytes> ask;
    private final LongSupplier appliedIndex;

    /** @param ask sends a query to a member, including this one; throws {@link LogUnavailable} if it does not respond */
    public DefragmentationCoordinator(
            MemberId self, BiFunction<MemberId, Bytes, Bytes> ask, LongSupplier appliedIndex) {
        this.self = self;
        this.ask = ask;
        this.appliedIndex = appliedIndex;
    }

    /** Starts the defragmentation of at most one member. Followers go first, because a busy leader delays all writes. */
    public void run(Leadership leadership, List<Member> members) {
        if (!leadership.isSelf() || members.stream().anyMatch(Member::isLearner)) {
            return;
        }
        long minIndex = appliedIndex.getAsLong() - Progress.CAUGHT_UP_ENTRIES;
        Optional<MemberId> selected = Optional.empty();
        List<MemberId> ordered = members.stream()
                .map(Member::id)
                .sorted(Comparator.comparing(self::equals))
                .toList();
        for (MemberId member : ordered) {
            State state = stateOf(member, leadership.term(), minIndex);
            if (state == State.BLOCKING) {
                return;
            }
            if (state == State.FRAGMENTED && selected.isEmpty()) {
                selected = Optional.of(member);
            }
        }
        if (selected.isPresent()) {
            Bytes _ = ask.apply(selected.get(), MemberDefragmenter.query(leadership.term(), true));
        }
    }

    private State stateOf(MemberId member, long term, long minIndex) {
        try {
            var in = new ByteReader(ask.apply(member, MemberDefragmenter.query(term, false)));
            State state = State.of(in.number());
            return in.number() >= minIndex ? state : State.BLOCKING;
        } catch (LogUnavailable e) {
            return State.BLOCKING;
        }
    }
}
