package io.kvorum.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CommitPaceTest {
    private static final long COMMITTED = 41;

    private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 5);
    private final CommitPace pace = new CommitPace(now::get);

    @Test
    void withoutFollowerRequestsOnlySomeEntriesCarryTheCommitIndex() {
        assertThat(toldTo("one")).isEqualTo(COMMITTED);
        assertThat(toldTo("other")).isEqualTo(COMMITTED);
        pass(Duration.ofMillis(9));
        assertThat(toldTo("one")).isZero();

        pass(Duration.ofMillis(1));
        assertThat(toldTo("one")).isEqualTo(COMMITTED);
        assertThat(toldTo("one")).isZero();
    }

    @Test
    void afterAFollowerRequestEachEntryCarriesTheCommitIndexForAWhile() {
        assertThat(toldTo("one")).isEqualTo(COMMITTED);
        pace.asked();
        assertThat(pace.isAwaited()).isTrue();
        assertThat(toldTo("one")).isEqualTo(COMMITTED);

        pass(Duration.ofSeconds(1));
        assertThat(pace.isAwaited()).isFalse();
        assertThat(toldTo("one")).isEqualTo(COMMITTED);
        assertThat(toldTo("one")).isZero();
    }

    private void pass(Duration time) {
        now.addAndGet(time.toNanos());
    }

    private long toldTo(String peer) {
        var entries = AppendEntriesRequest.newBuilder()
                .setGroupId("group")
                .setServerId("leader")
                .setPeerId(peer)
                .setTerm(1)
                .setPrevLogIndex(COMMITTED)
                .setPrevLogTerm(1)
                .setCommittedIndex(COMMITTED)
                .build();
        return pace.paced(entries).getCommittedIndex();
    }
}
