package io.kvorum.externaletcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.MethodDescriptor;
import io.kvorum.model.Revision;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.store.Fence;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Elects a leader among the servers that share the etcd cluster, and checks every second that the cluster responds. The server
 * that created the election key is the leader while its lease is valid, and the key's create revision is its term. A server
 * without a listener is not a candidate. Runs on a dedicated thread.
 *
 * <pre>
 *   follower --(key is missing: create it)--> leader --(key is deleted, or the lease was not renewed in time)--> follower
 * </pre>
 */
final class Election implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Election.class);
    private static final ByteString KEY = ByteString.copyFromUtf8("/kvorum/leader");
    private static final Duration EVERY = Duration.ofSeconds(1);
    private static final Duration STEP_LIMIT = Duration.ofSeconds(2);

    private final EtcdClient calls;
    private final EtcdCluster cluster;
    private final ConnectionState contact;
    private final ExternalEtcdConfig config;
    private final BackgroundTask task;

    private final List<Listening> listeners = new CopyOnWriteArrayList<>();

    /** Zero if there is no lease. This and the following fields are written only by the task. */
    private volatile long lease;

    private long renewedAt;
    private @Nullable Fence fence;

    Election(EtcdClient calls, EtcdCluster cluster, ConnectionState contact, ExternalEtcdConfig config) {
        this.calls = calls;
        this.cluster = cluster;
        this.contact = contact;
        this.config = config;
        this.task = BackgroundTask.named("etcd-election")
                .after(EVERY)
                .every(EVERY)
                .backoff(EVERY, EVERY)
                .expecting(StoreException.class)
                .uninterruptible()
                .build(this::step);
    }

    /** A listener and the state that it was last notified of. */
    private static final class Listening {
        private final Store.LeadershipListener listener;
        private boolean isTold;
        private @Nullable Fence told;

        private Listening(Store.LeadershipListener listener) {
            this.listener = listener;
        }

        private void tell(@Nullable Fence fence) {
            if (isTold && Objects.equals(told, fence)) {
                return;
            }
            isTold = true;
            told = fence;
            try {
                listener.leadership(fence);
            } catch (RuntimeException e) {
                log.atError().setCause(e).log("a leadership listener failed");
            }
        }
    }

    void start() {
        task.start();
    }

    void listen(Store.LeadershipListener listener) {
        listeners.add(new Listening(listener));
        task.wake();
    }

    private void step() {
        try {
            look();
        } catch (RuntimeException e) {
            if (e instanceof StoreException && !(e instanceof StoreException.Stopped)) {
                contact.lost(String.valueOf(e.getMessage()));
            }
            stepDownIfExpired();
            throw e;
        }
    }

    private void look() {
        RangeRequest range = RangeRequest.newBuilder().setKey(KEY).build();
        List<KeyValue> found =
                calls.readAtMajority(range, Revision.ZERO, STEP_LIMIT).getKvsList();
        if (found.isEmpty() && !listeners.isEmpty()) {
            found = campaign();
        }
        boolean isOurs = lease != 0 && !found.isEmpty() && found.getFirst().getLease() == lease;
        if (isOurs && System.nanoTime() - renewedAt > config.leaderLease().toNanos() / 3) {
            isOurs = renew();
        }
        lead(isOurs ? new Fence(found.getFirst().getCreateRevision()) : null);
    }

    /** Creates the key, or returns the one that another server created first. */
    private List<KeyValue> campaign() {
        if (lease == 0 || !renew()) {
            long asked = System.nanoTime();
            lease = cluster.grant(0, config.leaderLease().toSeconds());
            renewedAt = asked;
        }
        RequestOp look = RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder().setKey(KEY))
                .build();
        PutRequest.Builder put = PutRequest.newBuilder()
                .setKey(KEY)
                .setValue(ByteString.copyFromUtf8(config.serverName()))
                .setLease(lease);
        TxnResponse answer = calls.ask(write(
                KVGrpc.getTxnMethod(),
                TxnRequest.newBuilder()
                        .addCompare(Compare.newBuilder()
                                .setKey(KEY)
                                .setTarget(Compare.CompareTarget.CREATE)
                                .setResult(Compare.CompareResult.EQUAL)
                                .setCreateRevision(0))
                        .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                        .addSuccess(look)
                        .addFailure(look)
                        .build()));
        contact.heard(answer.getHeader());
        return answer.getResponses(answer.getResponsesCount() - 1)
                .getResponseRange()
                .getKvsList();
    }

    private static <Q, A> Request<Q, A> write(MethodDescriptor<Q, A> method, Q message) {
        return new Request<>(method, message, Request.Kind.WRITE, Revision.ZERO, STEP_LIMIT);
    }

    /** Returns true if the lease is still valid. */
    private boolean renew() {
        long asked = System.nanoTime();
        if (!cluster.keepAlive(lease)) {
            lease = 0;
            return false;
        }
        renewedAt = asked;
        return true;
    }

    private void lead(@Nullable Fence now) {
        if (!Objects.equals(now, fence)) {
            log.atInfo()
                    .addKeyValue("server", config.serverName())
                    .addKeyValue("term", now == null ? "none" : now.term())
                    .log(now == null ? "lost leadership" : "acquired leadership");
        }
        fence = now;
        listeners.forEach(each -> each.tell(now));
    }

    /** Steps down if this server could not renew its lease in time, before another server can be elected. */
    private void stepDownIfExpired() {
        // allow for the delay and the duration of the next check
        long limit = config.leaderLease()
                .minus(EVERY)
                .minus(STEP_LIMIT.multipliedBy(2))
                .toNanos();
        boolean isSure = fence != null && System.nanoTime() - renewedAt < limit;
        lead(isSure ? fence : null);
    }

    /** Stops the election. Must be called before the connections close, so that another server can become the leader immediately. */
    @Override
    public void close() {
        task.close();
        if (lease != 0) {
            try {
                cluster.revoke(lease);
            } catch (StoreException e) {
                log.atDebug().setCause(e).log("failed to revoke the leader lease; it will expire");
            }
        }
    }

    /** Wraps a leader's write in a check that the election key is still the one that this leader created. */
    static TxnRequest guarded(TxnRequest txn, Fence fence) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(KEY)
                        .setTarget(Compare.CompareTarget.CREATE)
                        .setResult(Compare.CompareResult.EQUAL)
                        .setCreateRevision(fence.term()))
                .addSuccess(RequestOp.newBuilder().setRequestTxn(txn))
                .addFailure(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(KEY)))
                .build();
    }

    /** Unwraps the response of the guarded transaction. */
    static TxnResponse unguarded(TxnResponse answer, Fence fence) {
        if (answer.getSucceeded()) {
            return answer.getResponses(0).getResponseTxn();
        }
        List<KeyValue> leader = answer.getResponses(0).getResponseRange().getKvsList();
        throw new StoreException.Deposed(
                fence, leader.isEmpty() ? 0 : leader.getFirst().getCreateRevision());
    }
}
