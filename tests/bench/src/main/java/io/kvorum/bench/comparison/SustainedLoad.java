package io.kvorum.bench.comparison;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.StatusRuntimeException;
import io.kvorum.bench.cluster.Cluster;
import io.kvorum.bench.cluster.MemberChannels;
import io.kvorum.bench.measure.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Measures the longest time that each follower serves no linearizable read while the leader is under full load. Not thread-safe. */
public final class SustainedLoad {
    private static final int MINUTES = 10;
    private static final int CLIENTS = 64;
    private static final Duration READ_INTERVAL = Duration.ofMillis(20);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);
    /** Keeps the history of millions of puts off the disk. */
    private static final Duration COMPACTION_INTERVAL = Duration.ofSeconds(30);

    private final Cluster cluster;
    private final MemberChannels wires;
    private final AtomicBoolean isOver = new AtomicBoolean();

    public SustainedLoad(Cluster cluster, MemberChannels wires) {
        this.cluster = cluster;
        this.wires = wires;
    }

    /** Returns the lines of the result. */
    public List<String> run() {
        cluster.start();
        cluster.lead(ClusterPair.LEADER);
        long firstTerm = term();
        var stage = ColdStart.Stage.puts("put, ten minutes", CLIENTS, Duration.ofMinutes(MINUTES));
        List<String> lines = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            CompletableFuture<Void> compactions = CompletableFuture.runAsync(this::compactRepeatedly, threads);
            List<CompletableFuture<Duration>> silences = List.of(
                    CompletableFuture.supplyAsync(() -> longestSilence(1), threads),
                    CompletableFuture.supplyAsync(() -> longestSilence(2), threads));
            try {
                lines.add(ClusterPair.load(cluster, wires, stage.cell(), Duration.ZERO, stage.length())
                        .line(stage.cell().title(), cluster));
            } finally {
                isOver.set(true);
            }
            silences.forEach(silence -> lines.add("longest silence of a follower: %d ms"
                    .formatted(silence.join().toMillis())));
            compactions.join();
        }
        lines.add("elections: " + (term() - firstTerm));
        return lines;
    }

    private long term() {
        return cluster.status(cluster.awaitLeader()).orElseThrow().getRaftTerm();
    }

    private void compactRepeatedly() {
        Waits.pause(COMPACTION_INTERVAL);
        while (!isOver.get()) {
            cluster.compact();
            Waits.pause(COMPACTION_INTERVAL);
        }
    }

    private Duration longestSilence(int member) {
        var read = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("/probe"))
                .build();
        long longest = 0;
        long answeredAt = System.nanoTime();
        while (!isOver.get()) {
            boolean isAnswered = isAnswered(member, read);
            long now = System.nanoTime();
            longest = Math.max(longest, now - answeredAt);
            if (isAnswered) {
                answeredAt = now;
            }
            Waits.pause(READ_INTERVAL);
        }
        return Duration.ofNanos(longest);
    }

    private boolean isAnswered(int member, RangeRequest read) {
        try {
            return KVGrpc.newBlockingStub(cluster.channel(member))
                    .withDeadlineAfter(READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .range(read)
                    .hasHeader();
        } catch (StatusRuntimeException e) {
            return false;
        }
    }
}
