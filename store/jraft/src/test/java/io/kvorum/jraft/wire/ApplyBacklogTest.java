package io.kvorum.jraft.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.RaftOutter;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class ApplyBacklogTest {
    private static final ByteString MEGABYTE = ByteString.copyFrom(new byte[1 << 20]);

    private long applied;
    private final ApplyBacklog backlog = new ApplyBacklog(() -> applied);

    private static AppendEntriesRequest.Builder heartbeat(long previous, long committed) {
        return AppendEntriesRequest.newBuilder().setPrevLogIndex(previous).setCommittedIndex(committed);
    }

    private static AppendEntriesRequest entry(long index, long committed) {
        return heartbeat(index - 1, committed)
                .addEntries(RaftOutter.EntryMeta.getDefaultInstance())
                .setData(MEGABYTE)
                .buildPartial();
    }

    /** Returns the index of the last entry that was admitted. */
    private long send(long first, long last, long committed) {
        for (long index = first; index <= last; index++) {
            if (!backlog.admits(entry(index, committed))) {
                return index - 1;
            }
            backlog.appended(entry(index, committed));
        }
        return last;
    }

    @Test
    void slowFollowerAcceptsMoreEntriesOnlyAsItAppliesEarlierOnes() {
        assertThat(send(1, 400, 400)).isEqualTo(17);
        assertThat(backlog.admits(heartbeat(17, 400).buildPartial())).isTrue();

        applied = 10;

        assertThat(send(18, 400, 400)).isEqualTo(27);
    }

    @Test
    void uncommittedEntriesNeverBlockTheEntryThatCommitsThem() {
        assertThat(send(1, 100, 0)).isEqualTo(100);
    }

    @Test
    void entriesOfADeposedLeaderDoNotBlockTheirReplacement() {
        send(1, 100, 0);

        assertThat(send(1, 10, 200)).isEqualTo(10);
    }
}
