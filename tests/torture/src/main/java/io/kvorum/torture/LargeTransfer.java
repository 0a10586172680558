package io.kvorum.torture;

import io.kvorum.torture.client.BulkWrites;
import io.kvorum.torture.cluster.MemberConnection;
import io.kvorum.torture.cluster.MemberSlot;
import io.kvorum.torture.cluster.MemberSlots;
import io.kvorum.torture.fault.FaultInjector;
import io.kvorum.torture.fault.FaultInjector.Parts;
import io.kvorum.torture.fault.Recovery;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Checks that writes at the healthy members continue while a follower receives a large state. Single-use. */
final class LargeTransfer {
    private static final int VALUE_BYTES = 100_000;
    private static final int VALUES_PER_MEGABYTE = 1_000_000 / VALUE_BYTES;
    private static final int SMALL_BYTES = 256;
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(20);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);
    /** For starting, copying and loading, in addition to twice the time that the link needs. */
    private static final Duration ALLOWANCE = Duration.ofMinutes(2);

    private final Parts parts;
    private final MemberSlots rack;
    private final FaultPlan.CatchUp plan;
    private final Random random;
    private final AtomicBoolean isOver = new AtomicBoolean();
    private final AtomicLong longestPauseNanos = new AtomicLong();

    LargeTransfer(Parts parts, FaultPlan.CatchUp plan, Random random) {
        this.parts = parts;
        this.rack = parts.rack();
        this.plan = plan;
        this.random = random;
    }

    /** Returns a line with the result. */
    String run() throws InterruptedException {
        List<MemberSlot> followers = parts.membership().followers();
        MemberSlot receiver = followers.getFirst();
        var writes = new BulkWrites(rack.connection(followers.getLast().host()), parts.tally(), random);
        rack.kill(receiver);
        fill(writes);
        parts.site().throttle(receiver.host(), plan.kbitPerSecond());

        Thread writer = Thread.ofVirtual().name("steady writes").start(() -> writeSteadily(writes));
        long began = System.nanoTime();
        parts.diary().accept("the receiver starts");
        rack.restart(receiver);
        boolean hasCaughtUp = Recovery.await(() -> servesReads(receiver), limit());
        Duration taken = Duration.ofNanos(System.nanoTime() - began);
        isOver.set(true);
        writer.join();

        Duration pause = Duration.ofNanos(longestPauseNanos.get());
        String result = "%d MB at %d kbit/s: %s after %d s; longest pause of writes at a healthy member %d ms"
                .formatted(
                        plan.megabytes(),
                        plan.kbitPerSecond(),
                        hasCaughtUp ? "caught up" : "not caught up",
                        taken.toSeconds(),
                        pause.toMillis());
        if (!hasCaughtUp) {
            parts.verdict().broken("a member catches up over a slow link", result);
        }
        if (pause.compareTo(plan.maxPause()) > 0) {
            parts.verdict().broken("a member that catches up does not stall the others", result);
        }
        if (new Recovery(parts).recoverAndCompare()) {
            writes.delete(rack.connections());
        }
        return result;
    }

    private void fill(BulkWrites writes) throws InterruptedException {
        for (int i = 0; i < plan.megabytes() * VALUES_PER_MEGABYTE; i++) {
            String name = "large" + i;
            if (!Recovery.await(() -> writes.put(name, VALUE_BYTES), ALLOWANCE)) {
                throw new IllegalStateException("the cluster does not accept " + name);
            }
        }
        writes.outrunLog();
    }

    private void writeSteadily(BulkWrites writes) {
        long acknowledgedAt = System.nanoTime();
        try {
            while (!isOver.get()) {
                boolean isAcknowledged = writes.put("steady", SMALL_BYTES);
                long now = System.nanoTime();
                longestPauseNanos.accumulateAndGet(now - acknowledgedAt, Math::max);
                if (isAcknowledged) {
                    acknowledgedAt = now;
                }
                TimeUnit.NANOSECONDS.sleep(WRITE_INTERVAL.toNanos());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean servesReads(MemberSlot seat) {
        MemberConnection connection = rack.connection(seat.host());
        connection.retryNow();
        return FaultInjector.revision(connection, READ_TIMEOUT).isPresent();
    }

    private Duration limit() {
        return ALLOWANCE.plusSeconds(2L * plan.megabytes() * 8000 / plan.kbitPerSecond());
    }
}
