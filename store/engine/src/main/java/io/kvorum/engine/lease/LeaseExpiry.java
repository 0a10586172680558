package io.kvorum.engine.lease;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.Threads;
import io.kvorum.mvcc.Lease;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.store.Fence;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks lease deadlines. Every member keeps the deadlines, but only the leader receives the renewals and expires leases; an expiry
 * takes effect only in that leader's term. A new leader gives each lease its full TTL, or the TTL that remained at the last checkpoint,
 * plus a grace period, so a leader change never shortens a lease. Thread-safe.
 */
public final class LeaseExpiry implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LeaseExpiry.class);
    private static final Duration TICK = Duration.ofMillis(250);
    /** The pause while nothing is due. No TTL is shorter, so a new lease need not wake the task. */
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);
    /**
     * The minimum grace period that a new leader adds to each lease. It is longer than the election, during which leases could not be
     * renewed.
     */
    private static final Duration LEAST_AFTER_ELECTION = Duration.ofSeconds(2);
    /** As in etcd, the remaining TTL of a longer lease is checkpointed at this interval. */
    private static final Duration CHECKPOINT_EVERY = Duration.ofMinutes(5);
    /** Limits concurrent expiries, so that a burst of them does not starve other writes. */
    private static final int MAX_AT_ONCE = 64;

    private static final Look FIRST = new Look(Long.MIN_VALUE, LeaseId.NONE);
    private static final LeaseId LAST = new LeaseId(Long.MAX_VALUE);

    private final LongSupplier nanoTime;
    private final Duration afterElection;
    private final Parts parts;
    private final Map<LeaseId, Running> running = new ConcurrentHashMap<>();
    /** One scheduled check per active lease, so that a tick with nothing due does no work, regardless of the number of leases. */
    private final NavigableSet<Look> looks = new ConcurrentSkipListSet<>();

    /** The requests that wait for the leader's checkpoint. */
    private final Map<LeaseId, CountDownLatch> asked = new ConcurrentHashMap<>();

    private final BackgroundTask task;
    private volatile @Nullable Fence fence;

    public LeaseExpiry(LongSupplier nanoTime, Duration electionTimeout, Parts parts) {
        this.nanoTime = nanoTime;
        this.afterElection =
                electionTimeout.compareTo(LEAST_AFTER_ELECTION) > 0 ? electionTimeout : LEAST_AFTER_ELECTION;
        this.parts = parts;
        this.task = BackgroundTask.named("lease-expiry")
                .every(this::untilNextLook)
                .backoff(TICK, TICK)
                .start(this::tick);
    }

    /** The source of leases, and the actions to run when they are due. */
    public record Parts(Supplier<List<Lease>> leases, Expiry expiry, Checkpoint checkpoint) {}

    /** Expires a lease. */
    @FunctionalInterface
    public interface Expiry {
        /** @param renewals the number of renewals known at the deadline */
        void expire(LeaseId lease, long renewals, Fence fence);
    }

    /** Records the remaining TTL of a lease. */
    @FunctionalInterface
    public interface Checkpoint {
        void write(LeaseId lease, long remainingSeconds, Fence fence);
    }

    /**
     * The deadline of one lease.
     *
     * @param renewals the number of renewals through the Raft log that the deadline includes
     * @param isEnding whether expiry was proposed; then only a renewal that is committed before the expiry keeps the lease
     * @param lookAt when to check the lease next; a renewal does not move it, which keeps renewals cheap
     */
    private record Running(
            long ttlSeconds, long deadline, long checkpointAt, long renewals, boolean isEnding, long lookAt) {
        Running until(long later, long newRenewals) {
            return new Running(
                    ttlSeconds,
                    Math.max(deadline, later),
                    checkpointAt,
                    Math.max(renewals, newRenewals),
                    isEnding && later <= deadline,
                    lookAt);
        }

        Running ending() {
            return new Running(ttlSeconds, deadline, checkpointAt, renewals, true, lookAt);
        }

        Running checkpointAt(long later) {
            return new Running(ttlSeconds, deadline, later, renewals, isEnding, lookAt);
        }

        Running lookedAt() {
            long next = Math.min(deadline, checkpointAt);
            return new Running(ttlSeconds, deadline, checkpointAt, renewals, isEnding, next);
        }
    }

    private record Look(long at, LeaseId id) implements Comparable<Look> {
        @Override
        public int compareTo(Look other) {
            return at == other.at ? Long.compare(id.value(), other.id.value()) : Long.compare(at, other.at);
        }
    }

    public void leadership(@Nullable Fence now) {
        if (now != null) {
            running.keySet().forEach(this::revoked);
            for (Lease lease : parts.leases().get()) {
                long left = lease.remainingSeconds() == 0 ? lease.ttlSeconds() : lease.remainingSeconds();
                start(lease, left, afterElection);
            }
        }
        fence = now;
    }

    private void start(Lease lease, long leftSeconds, Duration extra) {
        long now = nanoTime.getAsLong();
        long deadline = now + TimeUnit.SECONDS.toNanos(leftSeconds) + extra.toNanos();
        long checkpointAt = now + CHECKPOINT_EVERY.toNanos();
        Running fresh = new Running(lease.ttlSeconds(), deadline, checkpointAt, lease.renewals(), false, 0).lookedAt();
        running.compute(lease.id(), (id, before) -> {
            if (before != null) {
                return before.until(deadline, lease.renewals());
            }
            looks.add(new Look(fresh.lookAt(), id));
            return fresh;
        });
    }

    public void granted(LeaseId id, long ttlSeconds) {
        start(new Lease(id, ttlSeconds, 0), ttlSeconds, Duration.ZERO);
    }

    public void revoked(LeaseId id) {
        running.computeIfPresent(id, (ignored, one) -> {
            looks.remove(new Look(one.lookAt(), id));
            return null;
        });
    }

    /** Postpones a deadline of the lease. */
    private void putOff(LeaseId id, UnaryOperator<Running> change) {
        running.computeIfPresent(id, (ignored, one) -> {
            Running later = change.apply(one).lookedAt();
            looks.remove(new Look(one.lookAt(), id));
            looks.add(new Look(later.lookAt(), id));
            return later;
        });
    }

    /** Updates the lease's deadline from an applied checkpoint. A follower that renews a lease through the log also writes a checkpoint. */
    public void checkpointed(Lease lease) {
        long left = lease.remainingSeconds() == 0 ? lease.ttlSeconds() : lease.remainingSeconds();
        start(lease, left, Duration.ZERO);
        CountDownLatch waiting = asked.remove(lease.id());
        if (waiting != null) {
            waiting.countDown();
        }
    }

    /** Returns a latch that opens at the next checkpoint of the lease. */
    CountDownLatch ask(LeaseId id) {
        return asked.computeIfAbsent(id, ignored -> new CountDownLatch(1));
    }

    /** Handles a follower's request for the remaining TTL. */
    public void probed(LeaseId id) {
        Fence now = fence;
        Running one = running.get(id);
        if (now != null && one != null) {
            long time = nanoTime.getAsLong();
            Thread ignored = act(id, () -> checkpoint(id, one, time, now));
        }
    }

    boolean isLeading() {
        return fence != null;
    }

    @Nullable
    Fence fence() {
        return fence;
    }

    /** Restarts the lease's TTL. Returns false if it has expired. */
    boolean renew(LeaseId id) {
        long now = nanoTime.getAsLong();
        Running renewed = running.computeIfPresent(
                id,
                (ignored, one) -> one.deadline() <= now || one.isEnding()
                        ? one
                        : one.until(now + TimeUnit.SECONDS.toNanos(one.ttlSeconds()), one.renewals()));
        return renewed != null && renewed.deadline() > now && !renewed.isEnding();
    }

    /** Returns the leases in the order of their deadlines. Those are read once, because renewals move them. */
    List<LeaseId> byDeadline(Stream<LeaseId> leases) {
        return leases.map(id -> new Look(
                        Optional.ofNullable(running.get(id))
                                .map(Running::deadline)
                                .orElse(Long.MAX_VALUE),
                        id))
                .sorted()
                .map(Look::id)
                .toList();
    }

    /** The remaining TTL, rounded to seconds as in etcd; empty for an unknown lease. */
    OptionalLong remainingSeconds(LeaseId id) {
        Running one = running.get(id);
        return one == null
                ? OptionalLong.empty()
                : OptionalLong.of(Math.floorDiv(one.deadline() - nanoTime.getAsLong(), 1_000_000_000L));
    }

    private Duration untilNextLook() {
        Look next = fence == null ? null : looks.ceiling(FIRST);
        long leftNanos = next == null ? Long.MAX_VALUE : next.at() - nanoTime.getAsLong();
        return leftNanos > IDLE_INTERVAL.toNanos() * 3 / 2
                ? IDLE_INTERVAL
                : Duration.ofNanos(Math.max(leftNanos, TICK.toNanos()));
    }

    private void tick() throws InterruptedException {
        Fence now = fence;
        if (now == null || running.isEmpty()) {
            return;
        }
        long time = nanoTime.getAsLong();
        List<Thread> acts = new ArrayList<>();
        for (Look look : looks.headSet(new Look(time, LAST), true)) {
            if (acts.size() == MAX_AT_ONCE) {
                break;
            }
            LeaseId id = look.id();
            Running one = running.get(id);
            if (one == null) {
                continue; // the lease was just revoked
            }
            if (one.deadline() <= time) {
                acts.add(act(id, () -> expire(id, time, now)));
            } else if (one.checkpointAt() <= time) {
                acts.add(act(id, () -> checkpoint(id, one, time, now)));
            } else {
                putOff(id, UnaryOperator.identity());
            }
        }
        for (Thread act : acts) {
            act.join();
        }
    }

    private void expire(LeaseId id, long time, Fence now) {
        Running ended = running.computeIfPresent(id, (ignored, one) -> one.deadline() <= time ? one.ending() : one);
        if (ended != null && ended.isEnding()) {
            parts.expiry().expire(id, ended.renewals(), now);
        }
    }

    private void checkpoint(LeaseId id, Running one, long time, Fence now) {
        putOff(id, current -> current.checkpointAt(time + CHECKPOINT_EVERY.toNanos()));
        long left = TimeUnit.NANOSECONDS.toSeconds(one.deadline() - time + TimeUnit.SECONDS.toNanos(1) - 1);
        parts.checkpoint().write(id, Math.max(1, left), now);
    }

    /**
     * Runs an action for the lease on a new virtual thread. A failed action is retried at the next tick, if this member is still the
     * leader.
     */
    private Thread act(LeaseId id, Runnable act) {
        return Threads.start("lease-act", () -> {
            try {
                act.run();
            } catch (StoreException.LeaseNotFound e) {
                // The lease was revoked while this member was listing the leases.
                revoked(id);
            } catch (StoreException e) {
                log.atDebug()
                        .setCause(e)
                        .addKeyValue("lease", Long.toHexString(id.value()))
                        .log("failed to expire a lease, retrying");
            }
        });
    }

    @Override
    public void close() {
        task.cancel();
    }
}
