package io.kvorum.torture;

import io.kvorum.torture.client.BulkWrites;
import io.kvorum.torture.cluster.MemberSlot;
import io.kvorum.torture.cluster.MemberSlots;
import io.kvorum.torture.fault.FaultInjector.Parts;
import io.kvorum.torture.fault.Recovery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Writes more than one follower's link carries, so that entries time out in the leader's send queue while the connection survives,
 * and then makes the leader fill its buffers with other entries. That takes the timeouts recommended for slow links and a cluster
 * without other load. Single-use.
 */
final class SendQueueBacklog {
    private static final List<String> SLOW_LINK_FLAGS = List.of("--heartbeat-interval=300", "--election-timeout=3000");
    /** Per step. More would time out together and close the connection, which clears the queue. */
    private static final List<Integer> LARGE_WRITES = List.of(4, 1, 1);

    private static final int LARGE_BYTES = 1_400_000;
    /** About the time that the link takes for one large value. */
    private static final Duration STEP = Duration.ofSeconds(5);

    private static final int BURSTS = 15;
    private static final int BURST_WRITES = 60;
    private static final Duration BURST_INTERVAL = Duration.ofMillis(15);
    private static final int SMALL_BYTES = 2000;

    private final Parts parts;
    private final MemberSlots rack;
    private final Random random;

    SendQueueBacklog(Parts parts, Random random) {
        this.parts = parts;
        this.rack = parts.rack();
        this.random = random;
    }

    void run() throws InterruptedException {
        var recovery = new Recovery(parts);
        rack.restartAllWith(SLOW_LINK_FLAGS);
        if (!recovery.recoverAndCompare()) {
            return;
        }
        List<MemberSlot> followers = parts.membership().followers();
        MemberSlot leader = parts.membership().leader().orElse(followers.getLast());
        var writes = new BulkWrites(rack.connection(leader.host()), parts.tally(), random);
        parts.tally().fault("Backlog");
        parts.site().throttle(followers.getFirst().host(), 2150 + random.nextInt(200));
        for (int count : LARGE_WRITES) {
            for (int i = 0; i < count; i++) {
                writes.put("large" + i, LARGE_BYTES);
            }
            writes.put("queued" + random.nextInt(), SMALL_BYTES);
            TimeUnit.NANOSECONDS.sleep(STEP.toNanos());
        }
        for (int i = 0; i < BURSTS; i++) {
            burst(writes, followers.subList(1, followers.size()));
        }
        if (recovery.recoverAndCompare()) {
            writes.delete(rack.connections());
            rack.restartAllWith(List.of());
            recovery.recoverAndCompare();
        }
    }

    /** While the other followers are paused, each write occupies a separate buffer at the leader. */
    private void burst(BulkWrites writes, List<MemberSlot> others) throws InterruptedException {
        others.forEach(rack::pause);
        List<Thread> clients = new ArrayList<>();
        for (int i = 0; i < BURST_WRITES; i++) {
            clients.addAll(writes.start(1, 1, SMALL_BYTES));
            TimeUnit.NANOSECONDS.sleep(BURST_INTERVAL.toNanos());
        }
        others.forEach(rack::resume);
        BulkWrites.await(clients);
    }
}
