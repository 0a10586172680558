package io.kvorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.engine.entry.ByteReader;
import io.kvorum.engine.entry.ByteWriter;
import io.kvorum.model.Bytes;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Alarm;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.Proposal;
import io.kvorum.raft.ReplicatedLog;
import io.kvorum.raft.StateMachine;
import io.kvorum.store.StoreException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CorruptionCheckTest {
    private static final MemberId SELF = new MemberId(1);
    private static final MemberId SECOND = new MemberId(2);
    private static final MemberId THIRD = new MemberId(3);

    @TempDir
    private Path directory;

    @Test
    void membersThatAgreeRaiseNoAlarm() {
        try (TestStore script = written()) {
            Answers others = new Answers().with(SECOND, script, 0).with(THIRD, script, 0);
            assertThat(check(script, others)).isEmpty();
            assertThat(script.store().maintenance().alarms()).isEmpty();
        }
    }

    @Test
    void memberThatDiffersFromTheMajorityGetsTheAlarmAndKeysAreNotServed() {
        try (TestStore script = written()) {
            Answers others = new Answers().with(SECOND, script, 1).with(THIRD, script, 0);
            assertThat(check(script, others)).containsExactly(SECOND);
            assertThat(script.store().maintenance().alarms()).containsExactly(new Alarm(2, Alarm.Kind.CORRUPT));
            assertThatThrownBy(() -> script.get("a")).isInstanceOf(StoreException.Corrupt.class);
        }
    }

    @Test
    void leaderCanBeTheDivergentMember() {
        try (TestStore script = written()) {
            Answers others = new Answers().with(SECOND, script, 1).with(THIRD, script, 1);
            assertThat(check(script, others)).containsExactly(SELF);
        }
    }

    @Test
    void withoutAMajorityAllMembersGetTheAlarm() {
        try (TestStore script = written()) {
            Answers others = new Answers().with(SECOND, script, 1);
            assertThat(check(script, others)).containsExactly(SELF, SECOND);
        }
    }

    @Test
    void unresponsiveOrDifferentlyCompactedMemberIsSkipped() {
        try (TestStore script = written()) {
            Answers others = new Answers().with(SECOND, script, 1);
            others.compacted = 2;
            assertThat(check(script, others)).isEmpty();
        }
    }

    @Test
    void membersGetMoreTimeToHashALargeDatabase() {
        try (TestStore script = written()) {
            Answers others = new Answers().with(SECOND, script, 1).with(THIRD, script, 0);
            others.hashTime = Duration.ofMinutes(2);
            assertThat(check(script, others, 1 << 20)).isEmpty();
            assertThat(check(script, others, 1 << 30)).containsExactly(SECOND);
        }
    }

    private TestStore written() {
        TestStore script = TestStore.in(directory);
        script.put("a", "1");
        script.put("b", "2");
        return script;
    }

    private static List<MemberId> check(TestStore script, Answers others) {
        return check(script, others, 0);
    }

    private static List<MemberId> check(TestStore script, Answers others, long sizeBytes) {
        try (CorruptionCheck check =
                new CorruptionCheck(others, script.store().maintenance(), String::valueOf, () -> sizeBytes)) {
            return check.check();
        }
    }

    /** Members that respond with a store's hash, correct or altered. */
    private static final class Answers implements ReplicatedLog {
        private final Map<MemberId, Integer> hashes = new HashMap<>();
        private long compacted;
        private Duration hashTime = Duration.ZERO;

        Answers with(MemberId member, TestStore script, int change) {
            hashes.put(
                    member,
                    script.store().maintenance().hashHistory(Revision.ZERO).hash() + change);
            return this;
        }

        @Override
        public Bytes ask(MemberId member, Bytes question, Duration deadline) {
            if (deadline.compareTo(hashTime) < 0) {
                throw new LogUnavailable("timed out");
            }
            Integer hash = hashes.get(member);
            if (hash == null) {
                throw new LogUnavailable("off");
            }
            ByteWriter answer = new ByteWriter(16);
            answer.number(new ByteReader(question).number());
            answer.number(compacted);
            answer.number(hash);
            return answer.toBytes();
        }

        @Override
        public List<Member> members() {
            return LongStream.rangeClosed(1, 3)
                    .mapToObj(id -> new Member(new MemberId(id), InetSocketAddress.createUnresolved("m", 1), false))
                    .toList();
        }

        @Override
        public MemberId self() {
            return SELF;
        }

        @Override
        public void start(StateMachine machine) {}

        @Override
        public Leadership leadership() {
            return new Leadership(1, SELF, true);
        }

        @Override
        public void propose(Proposal proposal) {}

        @Override
        public long readBarrier(Duration deadline) {
            return 0;
        }

        @Override
        public void addLearner(Member learner, Duration deadline) {}

        @Override
        public void promote(MemberId learner, Duration deadline) {}

        @Override
        public void remove(MemberId member, Duration deadline) {}

        @Override
        public void transferLeadership(MemberId to, Duration deadline) {}

        @Override
        public void resetToSelf(Duration deadline) {}

        @Override
        public void close() {}
    }
}
