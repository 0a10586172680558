package io.kvorum.torture.client;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.grpc.StatusRuntimeException;
import io.kvorum.torture.cluster.MemberConnection;
import io.kvorum.torture.history.RunStatistics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Writes random values under one prefix. Only the members' hashes and the watchers check them. Thread-safe. */
public final class BulkWrites {
    private static final String PREFIX = "bulk/";
    private static final String PREFIX_END = "bulk0";
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final MemberConnection connection;
    private final RunStatistics tally;
    private final Random random;

    public BulkWrites(MemberConnection connection, RunStatistics tally, Random random) {
        this.connection = connection;
        this.tally = tally;
        this.random = random;
    }

    /** Returns true if the write was acknowledged. */
    public boolean put(String name, int bytes) {
        byte[] value = new byte[bytes];
        random.nextBytes(value);
        var request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(PREFIX + name))
                .setValue(ByteString.copyFrom(value))
                .build();
        try {
            return connection.kv(TIMEOUT).put(request).hasHeader();
        } catch (StatusRuntimeException e) {
            tally.failed(e.getStatus());
            return false;
        }
    }

    /** Starts clients that each write their own key repeatedly, until a write fails. */
    public List<Thread> start(int clients, int writesEach, int bytes) {
        List<Thread> threads = new ArrayList<>();
        for (int client = 0; client < clients; client++) {
            String name = "client" + client;
            threads.add(Thread.ofVirtual().name(name).start(() -> {
                int left = writesEach;
                while (left > 0 && put(name, bytes)) {
                    left--;
                }
            }));
        }
        return threads;
    }

    /** Writes more than the 2,000 entries that the members keep in their logs. */
    public void outrunLog() throws InterruptedException {
        await(start(32, 80, 16));
    }

    /** Every write has a deadline, so the threads finish. */
    public static void await(List<Thread> threads) throws InterruptedException {
        for (Thread thread : threads) {
            thread.join();
        }
    }

    /** Deletes the keys and their history, and shrinks the members' files. */
    public void delete(List<MemberConnection> members) {
        try {
            long revision = connection
                    .kv(TIMEOUT)
                    .deleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(PREFIX))
                            .setRangeEnd(ByteString.copyFromUtf8(PREFIX_END))
                            .build())
                    .getHeader()
                    .getRevision();
            connection
                    .kv(TIMEOUT)
                    .compact(CompactionRequest.newBuilder()
                            .setRevision(revision)
                            .setPhysical(true)
                            .build());
            members.forEach(member -> member.maintenance(TIMEOUT).defragment(DefragmentRequest.getDefaultInstance()));
        } catch (StatusRuntimeException e) {
            tally.failed(e.getStatus());
        }
    }
}
