package io.kvorum.torture.client;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.PutRequest;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.kvorum.torture.cluster.MemberConnection;
import io.kvorum.torture.cluster.MemberSlots;
import io.kvorum.torture.history.OperationLog;
import io.kvorum.torture.history.OperationLog.LeaseStory;
import io.kvorum.torture.history.RunStatistics;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** Grants leases, keeps some alive for a while, and lets all expire. Not thread-safe. */
public final class LeaseHolder {
    private final MemberSlots rack;
    private final Random random;
    private final OperationLog book;
    private final RunStatistics tally;
    private final String prefix;
    private final BooleanSupplier isOver;
    private int taken;

    public LeaseHolder(
            RecordingClient caller,
            MemberSlots rack,
            OperationLog book,
            RunStatistics tally,
            String prefix,
            BooleanSupplier isOver) {
        this.rack = rack;
        this.random = caller.random();
        this.book = book;
        this.tally = tally;
        this.prefix = prefix;
        this.isOver = isOver;
    }

    public void run() throws InterruptedException {
        while (!isOver.getAsBoolean()) {
            try {
                holdOne("%s/lease/%d-%d".formatted(prefix, random.nextInt(1 << 20), ++taken));
            } catch (StatusRuntimeException e) {
                tally.failed(e.getStatus());
                TimeUnit.MILLISECONDS.sleep(100);
            }
        }
    }

    private MemberConnection anyConnection() {
        var connections = rack.connections();
        return connections.get(random.nextInt(connections.size()));
    }

    private void holdOne(String key) throws InterruptedException {
        long ttl = 2 + random.nextLong(5);
        long renewedAt = System.nanoTime();
        var granted = anyConnection()
                .lease(Duration.ofSeconds(3))
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttl).build());
        long id = granted.getID();
        long promised = granted.getTTL();
        boolean isAttached = attach(key, id);
        for (int renewals = random.nextInt(6); isAttached && renewals > 0 && !isOver.getAsBoolean(); renewals--) {
            TimeUnit.MILLISECONDS.sleep(random.nextLong(ttl * 700));
            long calledAt = System.nanoTime();
            if (renew(id)) {
                renewedAt = calledAt;
            }
        }
        if (isAttached) {
            book.note(new LeaseStory(id, key, renewedAt, promised, Long.MAX_VALUE));
        }
    }

    private boolean attach(String key, long lease) {
        try {
            var put = PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(key))
                    .setValue(ByteString.copyFromUtf8("held"))
                    .setLease(lease)
                    .build();
            anyConnection().kv(Duration.ofSeconds(3)).put(put);
            return true;
        } catch (StatusRuntimeException e) {
            tally.failed(e.getStatus());
            return false;
        }
    }

    /** Returns true if the lease existed and was renewed. */
    private boolean renew(long id) throws InterruptedException {
        var answer = new CompletableFuture<Long>();
        StreamObserver<LeaseKeepAliveRequest> requests = anyConnection()
                .keepAlive(Duration.ofSeconds(2))
                .leaseKeepAlive(new StreamObserver<>() {
                    @Override
                    public void onNext(LeaseKeepAliveResponse response) {
                        answer.complete(response.getTTL());
                    }

                    @Override
                    public void onError(Throwable failure) {
                        answer.complete(-1L);
                    }

                    @Override
                    public void onCompleted() {
                        answer.complete(-1L);
                    }
                });
        requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build());
        try {
            long ttl = answer.get(3, TimeUnit.SECONDS);
            requests.onCompleted();
            return ttl > 0;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }
}
