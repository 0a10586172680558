package io.kvorum.externaletcd;

import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.CompactionResponse;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.store.Consistency;
import io.kvorum.store.Fence;
import io.kvorum.store.Revisioned;
import io.kvorum.store.StopKey;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.store.StoreStatus;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.WatchStream;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The store on an external etcd cluster that is dedicated to this Kubernetes cluster. While etcd is unreachable, reads and writes fail
 * with {@link StoreException.NoQuorum} and watches deliver nothing. Everything resumes automatically when it recovers.
 */
public final class ExternalEtcd implements Store {
    /** The timeout for responses as large as all objects of a kind. */
    private static final Duration LIST_LIMIT = Duration.ofMinutes(1);

    /** A request that is cheap for etcd. */
    private static final RangeRequest NOTHING = RangeRequest.newBuilder()
            .setKey(EtcdRequests.text(Bytes.wrap(new byte[] {0})))
            .build();

    private final ConnectionState contact;
    private final MemberChannels members;
    private final EtcdClient calls;
    private final Election election;
    private final EtcdCluster cluster;
    private final boolean isCandidate;
    private final Set<EtcdWatch> watches = ConcurrentHashMap.newKeySet();
    private volatile @Nullable StopKey stopKey;

    private ExternalEtcd(ExternalEtcdConfig config, ChannelCredentials tls, boolean isCandidate, InstantSource clock) {
        String addresses = config.endpoints().stream().map(URI::toString).collect(Collectors.joining(","));
        contact = new ConnectionState(clock, addresses);
        members = new MemberChannels(config.endpoints(), tls);
        this.isCandidate = isCandidate;
        calls = new EtcdClient(members, contact, config.requestLimit());
        cluster = new EtcdCluster(calls, members);
        election = new Election(calls, cluster, contact, config);
    }

    /**
     * @throws io.kvorum.model.OperatorError if the TLS files cannot be used
     * @throws StoreException if the cluster does not respond or rejects this server; the call may be retried
     */
    public static ExternalEtcd open(ExternalEtcdConfig config, InstantSource clock) {
        return start(new ExternalEtcd(config, ClientTls.credentials(config.tls()), true, clock));
    }

    /** Opens the embedded etcd of other servers. Its Raft leader is the datastore's leader, so this server never is. */
    public static ExternalEtcd openEmbedded(
            ExternalEtcdConfig config, KeyManager identity, TrustManager trust, InstantSource clock) {
        return start(new ExternalEtcd(
                config,
                TlsChannelCredentials.newBuilder()
                        .keyManager(identity)
                        .trustManager(trust)
                        .build(),
                false,
                clock));
    }

    public EtcdCluster cluster() {
        return cluster;
    }

    private static ExternalEtcd start(ExternalEtcd store) {
        try {
            store.readBarrier();
        } catch (RuntimeException e) {
            store.members.close();
            throw e;
        }
        store.election.start();
        return store;
    }

    @Override
    public Revisioned<OperationResult.OfRange> range(Operation.Range range, Consistency consistency) {
        RangeResponse answer = switch (consistency) {
            case LINEARIZABLE -> linearizable(range);
            case SERIALIZABLE -> serializable(range);
        };
        return new Revisioned<>(new Revision(answer.getHeader().getRevision()), EtcdResponses.range(answer));
    }

    private RangeResponse linearizable(Operation.Range range) {
        return calls.readAtMajority(EtcdRequests.range(range, false), range.at(), limit(range));
    }

    private Duration limit(Operation.Range range) {
        return range.range().isSingle() ? calls.limit() : LIST_LIMIT;
    }

    /** Reads from the current member. A result older than what this server has already seen is accepted only while there is no quorum. */
    private RangeResponse serializable(Operation.Range range) {
        Revision known = contact.newest();
        RangeResponse answer = calls.ask(new Request<>(
                KVGrpc.getRangeMethod(),
                EtcdRequests.range(range, true),
                Request.Kind.LOCAL_READ,
                range.at(),
                limit(range)));
        if (answer.getHeader().getRevision() < known.value()) {
            try {
                return linearizable(range);
            } catch (StoreException.NoQuorum e) {
                return answer;
            }
        }
        contact.heard(answer.getHeader());
        return answer;
    }

    @Override
    public Revisioned<OperationResult.OfTxn> txn(Operation.Txn txn, @Nullable Fence fence) {
        TxnRequest plain = EtcdRequests.txn(txn);
        TxnRequest fenced = fence == null ? plain : Election.guarded(plain, fence);
        StopKey stop = stopKey;
        TxnResponse answer = calls.ask(new Request<>(
                KVGrpc.getTxnMethod(),
                stop == null ? fenced : unlessPresent(stop.key(), fenced),
                Request.Kind.WRITE,
                Revision.ZERO,
                calls.limit()));
        contact.heard(answer.getHeader());
        Revision revision = new Revision(answer.getHeader().getRevision());
        if (stop != null) {
            if (!answer.getSucceeded()) {
                contact.stop(stop.reason());
                throw new StoreException.Stopped(stop.reason());
            }
            answer = answer.getResponses(0).getResponseTxn();
        }
        return new Revisioned<>(
                revision, EtcdResponses.txn(fence == null ? answer : Election.unguarded(answer, fence)));
    }

    /** Wraps a transaction in one that succeeds only if the key does not exist. */
    private static TxnRequest unlessPresent(Key key, TxnRequest txn) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(EtcdRequests.text(key.bytes()))
                        .setTarget(Compare.CompareTarget.CREATE)
                        .setResult(Compare.CompareResult.EQUAL)
                        .setCreateRevision(0))
                .addSuccess(RequestOp.newBuilder().setRequestTxn(txn))
                .build();
    }

    @Override
    public void stopIfPresent(Key key, String reason) {
        stopKey = new StopKey(key, reason);
    }

    @Override
    public void rejectIfStopped() {
        contact.rejectIfStopped();
    }

    @Override
    public void compact(Revision revision) {
        CompactionResponse answer = calls.ask(new Request<>(
                KVGrpc.getCompactMethod(),
                CompactionRequest.newBuilder().setRevision(revision.value()).build(),
                Request.Kind.WRITE,
                revision,
                calls.limit()));
        contact.heard(answer.getHeader());
        contact.compacted(revision);
    }

    @Override
    public WatchStream watch(WatchRequest request) {
        Revision upTo = request.start().equals(Revision.ZERO) ? readBarrier() : before(request.start());
        EtcdWatch watch = new EtcdWatch(members, contact, request, upTo, watches);
        watches.add(watch);
        return watch;
    }

    /** Checks that the history from the revision is not compacted. If the cluster is unreachable, the watch detects that later. */
    private Revision before(Revision start) {
        try {
            KeyRange none = KeyRange.single(new Key(Bytes.wrap(new byte[] {0})));
            range(new Operation.Range(none, start, 0), Consistency.SERIALIZABLE);
        } catch (StoreException.FutureRevision | StoreException.NoQuorum e) {
            // The watch starts when that revision exists.
        }
        return new Revision(start.value() - 1);
    }

    @Override
    public Revision readBarrier() {
        return barrier(calls.limit());
    }

    @Override
    public Revision readBarrier(Duration timeout) {
        long deadline = System.nanoTime() + calls.limit().toNanos();
        while (true) {
            try {
                return barrier(timeout);
            } catch (StoreException.TimedOut e) {
                // The cluster is reachable: an unreachable cluster causes a different exception.
                if (System.nanoTime() > deadline) {
                    throw e;
                }
            }
        }
    }

    private Revision barrier(Duration limit) {
        return new Revision(
                calls.readAtMajority(NOTHING, Revision.ZERO, limit).getHeader().getRevision());
    }

    @Override
    public StoreStatus status() {
        return contact.status();
    }

    @Override
    public Optional<Instant> leaderlessSince() {
        return contact.lostAt();
    }

    @Override
    public String outageReason() {
        return "no connection to the external etcd";
    }

    @Override
    public void onLeadership(LeadershipListener listener) {
        if (isCandidate) {
            election.listen(listener);
        } else {
            listener.leadership(null);
        }
    }

    @Override
    public void close() {
        election.close();
        contact.stop("it is closed");
        watches.forEach(EtcdWatch::wake);
        members.close();
    }
}
