package io.kvorum.etcdserver.service;

import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.CampaignResponse;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.LeaderKey;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaderResponse;
import io.etcd.jetcd.api.ProclaimRequest;
import io.etcd.jetcd.api.ProclaimResponse;
import io.etcd.jetcd.api.ResignRequest;
import io.etcd.jetcd.api.ResignResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.etcdserver.rpc.ErrorTranslator;
import io.kvorum.etcdserver.rpc.EtcdError;
import io.kvorum.etcdserver.rpc.ProtoConverter;
import io.kvorum.etcdserver.rpc.RequestAuthorizer;
import io.kvorum.etcdserver.rpc.ResponseHeaders;
import io.kvorum.etcdserver.rpc.UnaryCalls;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.WatchStream;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** etcd's Election service. Thread-safe; a campaign blocks until it is won. */
public final class ElectionService extends ElectionGrpc.ElectionImplBase {
    private static final Duration LOOK_UP = Duration.ofMillis(500);

    private final EmbeddedStore store;
    private final ResponseHeaders headers;
    private final WaiterQueue queue;

    public ElectionService(
            EmbeddedStore store, ResponseHeaders headers, RequestAuthorizer gate, RandomGenerator random) {
        this.store = store;
        this.headers = headers;
        this.queue = new WaiterQueue(store, gate, random);
    }

    @Override
    public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> caller) {
        UnaryCalls.answerAsClient(caller, () -> {
            LeaseId lease = queue.lease(request.getLease());
            Bytes name = ProtoConverter.bytes(request.getName());
            Bytes value = ProtoConverter.bytes(request.getValue());
            WaiterQueue.Place place = queue.enter(name, lease, value);
            if (!place.isNew() && !place.value().equals(value)) {
                proclaim(place.key(), place.created(), lease, value);
            }
            queue.awaitTurn(name, place);
            return CampaignResponse.newBuilder()
                    .setHeader(headers.now())
                    .setLeader(LeaderKey.newBuilder()
                            .setName(request.getName())
                            .setKey(ProtoConverter.text(place.key().bytes()))
                            .setRev(place.created().value())
                            .setLease(lease.value()))
                    .build();
        });
    }

    private void proclaim(Key key, Revision created, LeaseId lease, Bytes value) {
        if (!queue.write(key, created, lease, value)) {
            throw EtcdError.ELECTION_NOT_LEADER.exception();
        }
    }

    @Override
    public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> caller) {
        UnaryCalls.answerAsClient(caller, () -> {
            LeaderKey leader = given(request.hasLeader(), request.getLeader());
            proclaim(
                    new Key(ProtoConverter.bytes(leader.getKey())),
                    new Revision(leader.getRev()),
                    new LeaseId(leader.getLease()),
                    ProtoConverter.bytes(request.getValue()));
            return ProclaimResponse.newBuilder().setHeader(headers.now()).build();
        });
    }

    private static LeaderKey given(boolean isGiven, LeaderKey leader) {
        if (!isGiven || leader.getKey().isEmpty()) {
            throw EtcdError.LEADER_KEY_MISSING.exception();
        }
        return leader;
    }

    @Override
    public void leader(LeaderRequest request, StreamObserver<LeaderResponse> caller) {
        UnaryCalls.answerAsClient(caller, () -> {
            KeyValue leader = queue.first(ProtoConverter.bytes(request.getName()))
                    .orElseThrow(EtcdError.ELECTION_NO_LEADER::exception);
            return LeaderResponse.newBuilder()
                    .setHeader(headers.now())
                    .setKv(ProtoConverter.item(leader))
                    .build();
        });
    }

    /** Streams the current leader and every change of the leader or its value, until the client cancels. */
    @Override
    public void observe(LeaderRequest request, StreamObserver<LeaderResponse> caller) {
        ServerCallStreamObserver<LeaderResponse> stream = (ServerCallStreamObserver<LeaderResponse>) caller;
        UnaryCalls.outliveCaller(caller);
        try {
            observe(ProtoConverter.bytes(request.getName()), stream);
        } catch (StoreException e) {
            caller.onError(ErrorTranslator.answer(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            caller.onError(EtcdError.STOPPED.exception());
        }
    }

    private void observe(Bytes name, ServerCallStreamObserver<LeaderResponse> caller) throws InterruptedException {
        KeyRange all = KeyRange.prefix(new Key(WaiterQueue.prefix(name)));
        Revision told = Revision.ZERO;
        while (!caller.isCancelled()) {
            Revision now = store.revision();
            Optional<KeyValue> leader = queue.first(name);
            if (leader.isPresent() && told.isBefore(leader.get().modified())) {
                told = leader.get().modified();
                caller.onNext(LeaderResponse.newBuilder()
                        .setHeader(headers.at(now))
                        .setKv(ProtoConverter.item(leader.get()))
                        .build());
            }
            awaitChange(new WatchRequest(all, new Revision(now.value() + 1), false), caller);
        }
    }

    private void awaitChange(WatchRequest request, ServerCallStreamObserver<LeaderResponse> caller)
            throws InterruptedException {
        try (WatchStream watch = store.watch(request)) {
            while (!caller.isCancelled()) {
                var batch = watch.next(LOOK_UP);
                if (batch.isPresent() && !batch.get().events().isEmpty()) {
                    return;
                }
            }
        } catch (StoreException.Compacted e) {
            // The caller rereads the state.
        }
    }

    @Override
    public void resign(ResignRequest request, StreamObserver<ResignResponse> caller) {
        UnaryCalls.answerAsClient(caller, () -> {
            LeaderKey leader = given(request.hasLeader(), request.getLeader());
            queue.leave(new Key(ProtoConverter.bytes(leader.getKey())), new Revision(leader.getRev()));
            return ResignResponse.newBuilder().setHeader(headers.now()).build();
        });
    }
}
