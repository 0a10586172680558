package io.kvorum.torture.fault;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.HashKVResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.StatusRuntimeException;
import io.kvorum.torture.cluster.MemberConnection;
import io.kvorum.torture.cluster.MemberSlot;
import io.kvorum.torture.cluster.MemberSlots;
import io.kvorum.torture.cluster.Membership;
import io.kvorum.torture.cluster.Testbed;
import io.kvorum.torture.history.RunStatistics;
import io.kvorum.torture.history.Violations;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Stops all faults, then checks that the cluster recovers automatically and that its members have the same data. */
public final class Recovery {
    private static final int FEWEST_MEMBERS = 3;
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration UNTIL_LATE = Duration.ofSeconds(20);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Testbed site;
    private final MemberSlots rack;
    private final Membership membership;
    private final RunStatistics tally;
    private final Violations verdict;
    private final Duration limit;

    public Recovery(FaultInjector.Parts parts) {
        this(parts, LIMIT);
    }

    /** @param limit the time within which the members must recover */
    public Recovery(FaultInjector.Parts parts, Duration limit) {
        this.limit = limit;
        this.site = parts.site();
        this.rack = parts.rack();
        this.membership = parts.membership();
        this.tally = parts.tally();
        this.verdict = parts.verdict();
    }

    /** @return true if the cluster recovered */
    public boolean recover() throws InterruptedException {
        for (MemberSlot seat : rack.seats()) {
            site.heal(seat.host());
            site.freeDisk(seat.host());
            rack.resume(seat);
            rack.restart(seat);
        }
        rack.retryConnections();
        Optional<MemberSlot> silent;
        do {
            boolean isWhole = await(
                    () -> {
                        rack.taken().forEach(this::wake);
                        return reconciled();
                    },
                    limit);
            if (!isWhole) {
                verdict.broken("the cluster recovers when the faults end", "unexpected membership: " + ends());
                return false;
            }
            silent = silent();
            // a request that was sent during the faults and got no response may still take effect now
        } while (silent.isPresent() && membership.isOut(silent.get()));
        rack.takeUnplannedStops().forEach(evidence -> verdict.broken("no member needs a restart", evidence));
        silent.ifPresent(seat -> verdict.broken(
                "every member recovers when the faults end",
                "h%d does not respond; its log ends with a thread dump".formatted(seat.host())));
        return silent.isEmpty();
    }

    /** Returns true if the cluster has recovered and nothing is wrong so far. */
    public boolean recoverAndCompare() throws InterruptedException {
        if (recover()) {
            compareHashes(revision().orElse(0L));
        }
        return verdict.isClean();
    }

    private Optional<MemberSlot> silent() throws InterruptedException {
        for (MemberSlot seat : rack.taken()) {
            if (!answers(seat)) {
                return Optional.of(seat);
            }
        }
        return Optional.empty();
    }

    /** Restarts a stopped member, so that the round can be checked. */
    private void wake(MemberSlot seat) {
        if (seat.isRunning() && hasStopped(rack.connection(seat.host()))) {
            rack.stoppedByItself(seat);
            rack.kill(seat);
        }
        rack.restart(seat);
    }

    private static boolean hasStopped(MemberConnection connection) {
        try {
            connection
                    .kv(TIMEOUT)
                    .range(RangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("nothing"))
                            .setSerializable(true)
                            .build());
            return false;
        } catch (StatusRuntimeException e) {
            return String.valueOf(e.getStatus().getDescription()).contains("server stopped");
        }
    }

    private boolean reconciled() {
        try {
            return membership.reconcile(FEWEST_MEMBERS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private String ends() {
        var text = new StringBuilder();
        for (MemberSlot seat : rack.taken()) {
            text.append("%nh%d: %s".formatted(seat.host(), rack.logEnd(seat, 1500)));
        }
        return text.toString();
    }

    /** Takes a thread dump of a member that responds late, because one that never recovers needs an administrator. */
    private boolean answers(MemberSlot seat) throws InterruptedException {
        MemberConnection connection = rack.connection(seat.host());
        BooleanSupplier hasAnswered =
                () -> FaultInjector.revision(connection, TIMEOUT).isPresent();
        if (await(hasAnswered, UNTIL_LATE)) {
            return true;
        }
        if (membership.isOut(seat)) {
            return false;
        }
        tally.note("a member responded late after the faults, or never");
        System.err.printf("h%d responds late: %s%n", seat.host(), rack.logEnd(seat, 1500));
        rack.writeThreads(seat);
        return await(hasAnswered, LIMIT);
    }

    private static boolean await(BooleanSupplier condition) throws InterruptedException {
        return await(condition, LIMIT);
    }

    public static boolean await(BooleanSupplier condition, Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > end) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(100);
        }
        return true;
    }

    /** The latest revision, from a linearizable read. */
    public Optional<Long> revision() {
        return rack.connections().stream()
                .map(connection -> FaultInjector.revision(connection, TIMEOUT))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Checks that all members have the same history up to a revision. */
    public void compareHashes(long revision) throws InterruptedException {
        Map<Integer, String> hashes = new TreeMap<>();
        for (MemberSlot seat : rack.taken()) {
            await(() -> hash(seat, revision, hashes));
        }
        boolean isSame = hashes.values().stream().distinct().count() == 1
                && hashes.size() == rack.taken().size();
        if (!isSame) {
            verdict.broken(
                    "all members have the same history",
                    "hashes at revision %d by host: %s".formatted(revision, hashes));
        }
    }

    private boolean hash(MemberSlot seat, long revision, Map<Integer, String> hashes) {
        @Nullable HashKVResponse answer;
        try {
            answer = rack.connection(seat.host())
                    .maintenance(Duration.ofSeconds(10))
                    .hashKV(HashKVRequest.newBuilder().setRevision(revision).build());
        } catch (StatusRuntimeException e) {
            tally.failed(e.getStatus());
            return false;
        }
        hashes.put(seat.host(), "%08x compacted %d".formatted(answer.getHash(), answer.getCompactRevision()));
        return true;
    }
}
