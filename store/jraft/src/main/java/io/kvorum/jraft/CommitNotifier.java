package io.kvorum.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.Message;
import io.kvorum.jraft.storage.LogFiles;
import io.kvorum.jraft.time.Debouncer;
import io.kvorum.jraft.wire.PeerClient;
import io.kvorum.jraft.wire.PeerName;
import io.kvorum.jraft.wire.RequestFailed;
import io.kvorum.jraft.wire.ResponseCallback;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.Member;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Notifies followers immediately that an entry is committed. JRaft would send the commit index only with the next entries or heartbeat,
 * which delays a write through a follower of an idle cluster. Thread-safe.
 *
 * <p>The notification is an ordinary heartbeat that names the committed entry as its previous entry. A follower with entries in flight
 * is notified after it acknowledges them. A follower that rejects the heartbeat, because it is still receiving a snapshot, is skipped
 * for a while. If no follower has recently sent a request to this member, no follower is waiting for a commit. Notifications are then
 * sent only when commits pause briefly; until then, some of the later AppendEntries requests carry the commit index ({@link
 * CommitPace}).
 */
final class CommitNotifier {
    private static final Duration NO_ANSWER_NEEDED = Duration.ofMillis(500);
    /** A follower that rejected a notification within this time is still catching up. */
    private static final Duration LATELY = Duration.ofSeconds(1);

    private final Node node;
    private final PeerId self;
    private final LogFiles files;
    private final Supplier<Leadership> leadership;
    private final Supplier<List<Member>> members;
    private final Executor executor;
    private final ScheduledExecutorService timers;
    private final AtomicBoolean telling = new AtomicBoolean();
    private final AtomicBoolean resting = new AtomicBoolean();
    /** The JRaft peer ID of each member. Cached, because formatting an ID is slow. */
    private final Map<Member, PeerId> names = new ConcurrentHashMap<>();

    private final Map<PeerId, Long> told = new ConcurrentHashMap<>();
    /** The followers that recently rejected a notification because they lack the entry, with the time. */
    private final Map<PeerId, Long> behind = new ConcurrentHashMap<>();

    private final CommitPace pace = new CommitPace(System::nanoTime);
    private volatile @Nullable PeerClient client;

    CommitNotifier(
            Node node,
            PeerId self,
            LogFiles files,
            Supplier<Leadership> leadership,
            Supplier<List<Member>> members,
            Executor executor,
            ScheduledExecutorService timers) {
        this.node = node;
        this.self = self;
        this.files = files;
        this.leadership = leadership;
        this.members = members;
        this.executor = executor;
        this.timers = timers;
    }

    void startWith(PeerClient with) {
        client = with;
        with.whenQuiet(this::tell);
        with.beforeEntries(pace::paced);
    }

    void tell() {
        PeerClient via = client;
        boolean isAwaited = pace.isAwaited();
        boolean isUnderWay = !isAwaited && resting.get();
        if (isUnderWay
                || via == null
                || !leadership.get().isSelf()
                || members.get().size() < 2) {
            return;
        }
        if (isAwaited) {
            tellNow(via);
        } else if (resting.compareAndSet(false, true)) {
            new Debouncer(timers, CommitPace.LITTLE_WHILE, this::committed, () -> {
                        resting.set(false);
                        tellNow(via);
                    })
                    .begin();
        }
    }

    private void tellNow(PeerClient via) {
        if (!telling.compareAndSet(false, true)) {
            return;
        }
        try {
            executor.execute(() -> tellAll(via));
        } catch (RejectedExecutionException _) {
            telling.set(false); // busy: the next heartbeat carries the commit index
        }
    }

    /** Records that a follower forwarded an entry or requested a read index. */
    void asked() {
        pace.asked();
    }

    private void tellAll(PeerClient via) {
        telling.set(false);
        Leadership now = leadership.get();
        long committed = committed();
        long term = files.getTerm(committed);
        if (!now.isSelf() || term == 0) {
            return;
        }
        for (Member member : members.get()) {
            PeerId peer = names.computeIfAbsent(member, PeerName::of);
            boolean isNews = told.getOrDefault(peer, 0L) < committed;
            if (!peer.equals(self) && isNews && via.isQuiet(peer) && !isBehind(peer)) {
                told.put(peer, committed);
                via.ask(peer, heartbeat(peer, now.term(), committed, term), NO_ANSWER_NEEDED, onResponseOf(peer));
            }
        }
    }

    private ResponseCallback onResponseOf(PeerId peer) {
        return new ResponseCallback() {
            @Override
            public void arrived(Message answer) {
                if (answer instanceof AppendEntriesResponse response && !response.getSuccess()) {
                    behind.put(peer, System.nanoTime());
                }
            }

            @Override
            public void failed(RequestFailed failure) {
                // The next heartbeat carries the commit index.
            }
        };
    }

    private boolean isBehind(PeerId peer) {
        Long rejected = behind.get(peer);
        return rejected != null && System.nanoTime() - rejected < LATELY.toNanos();
    }

    /** Returns the commit index. After the log has stopped, returns 0, an index that has no term. */
    private long committed() {
        try {
            return node.getLastCommittedIndex();
        } catch (IllegalStateException _) {
            return 0;
        }
    }

    private AppendEntriesRequest heartbeat(PeerId peer, long term, long committed, long committedTerm) {
        return AppendEntriesRequest.newBuilder()
                .setGroupId(PeerRpcFactory.GROUP)
                .setServerId(self.toString())
                .setPeerId(peer.toString())
                .setTerm(term)
                .setPrevLogIndex(committed)
                .setPrevLogTerm(committedTerm)
                .setCommittedIndex(committed)
                .build();
    }
}
