package io.kvorum.torture.fault;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.StatusRuntimeException;
import io.kvorum.torture.client.BulkWrites;
import io.kvorum.torture.client.LargeValues;
import io.kvorum.torture.cluster.MemberConnection;
import io.kvorum.torture.cluster.MemberProcess;
import io.kvorum.torture.cluster.MemberSlot;
import io.kvorum.torture.cluster.MemberSlots;
import io.kvorum.torture.cluster.Membership;
import io.kvorum.torture.cluster.Testbed;
import io.kvorum.torture.fault.FaultSchedule.Step;
import io.kvorum.torture.history.RunStatistics;
import io.kvorum.torture.history.Violations;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Injects the faults of a schedule. One thread runs one schedule; two may run concurrently. */
public final class FaultInjector {
    private static final int FEWEST_MEMBERS = 3;
    private static final Duration REJECTION = Duration.ofSeconds(20);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int ENOUGH_WRITES = 50;
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(10);

    private static final int LARGE_VALUES = 8;
    private static final int TRANSFER_KBIT_PER_SECOND = 10_000;

    private final Testbed site;
    private final MemberSlots rack;
    private final Membership membership;
    private final RunStatistics tally;
    private final Violations verdict;
    private final Random random;
    private final LongSupplier mayCompactTo;
    private final Consumer<String> diary;

    /** @param mayCompactTo the revision up to which the history is no longer needed */
    public FaultInjector(Parts parts, Random random, LongSupplier mayCompactTo) {
        this.site = parts.site();
        this.rack = parts.rack();
        this.membership = parts.membership();
        this.tally = parts.tally();
        this.verdict = parts.verdict();
        this.diary = parts.diary();
        this.random = random;
        this.mayCompactTo = mayCompactTo;
    }

    /** @param diary receives a description of every action */
    public record Parts(
            Testbed site,
            MemberSlots rack,
            Membership membership,
            RunStatistics tally,
            Violations verdict,
            Consumer<String> diary) {}

    public void run(FaultSchedule schedule, BooleanSupplier isOver) throws InterruptedException {
        for (Step step : schedule.steps()) {
            if (step.onRecovered()) {
                long writes = tally.writes();
                Recovery.await(() -> isOver.getAsBoolean() || tally.writes() > writes + ENOUGH_WRITES, LONGEST_WAIT);
            }
            pause(step.afterMillis(), isOver);
            if (isOver.getAsBoolean()) {
                return;
            }
            diary.accept(step.toString());
            try {
                Runnable undo = begin(step.fault());
                pause(step.holdMillis(), isOver);
                undo.run();
            } catch (IllegalStateException | UncheckedIOException e) {
                diary.accept("failed: " + e);
                tally.note("failed to inject a fault: " + step.fault().kind());
            }
        }
    }

    private static void pause(long millis, BooleanSupplier isOver) throws InterruptedException {
        long end = System.nanoTime() + millis * 1_000_000;
        while (System.nanoTime() < end && !isOver.getAsBoolean()) {
            TimeUnit.MILLISECONDS.sleep(Math.min(50, millis));
        }
    }

    private Runnable begin(Fault fault) throws InterruptedException {
        tally.fault(fault.kind());
        return switch (fault) {
            case Fault.Kill kill -> kill(member(kill.place()));
            case Fault.KillAll _ -> killAllBut(-1);
            case Fault.KillMost kill -> killAllBut(kill.spared());
            case Fault.Stop stop -> stop(member(stop.place()));
            case Fault.Pause pause -> pauseMember(member(pause.place()));
            case Fault.Isolate isolate -> links(member(isolate.place()), site::cut);
            case Fault.CutPair cut -> cutPair(cut.place());
            case Fault.Mute mute -> links(member(mute.place()), site::mute);
            case Fault.Deafen deafen -> links(member(deafen.place()), (deaf, speaker) -> site.mute(speaker, deaf));
            case Fault.Unplug unplug -> unplug(member(unplug.place()));
            case Fault.Slow slow -> slow(List.of(member(slow.place())), slow.delayMillis(), slow.lossPercent());
            case Fault.SlowAll slow -> slow(rack.taken(), slow.delayMillis(), slow.lossPercent());
            case Fault.Throttle throttle -> throttle(member(throttle.place()), throttle.kbitPerSecond());
            case Fault.CatchUp catchUp -> catchUp(member(catchUp.place()), catchUp.disturbance());
            case Fault.FillDisk fill -> fillDisk(member(fill.place()));
            case Fault.TearLog tear -> tear(member(tear.place()), tear.bytes());
            case Fault.FlipLog flip -> flip(member(flip.place()), flip.where());
            case Fault.FlipState flip -> flipState(member(flip.place()), flip.where());
            case Fault.AddMember _ -> addMember();
            case Fault.RemoveMember remove -> removeMember(member(remove.place()));
            case Fault.MoveLeader move -> moveLeader(member(move.place()));
            case Fault.Compact _ -> compact();
            case Fault.Defragment defragment -> defragment(member(defragment.place()));
        };
    }

    private MemberSlot member(int place) {
        if (place < 0) {
            Optional<MemberSlot> leader = membership.leader();
            if (leader.isPresent()) {
                return leader.get();
            }
        }
        List<MemberSlot> taken = rack.taken();
        return taken.get(Math.floorMod(place, taken.size()));
    }

    private static void nothing() {}

    private Runnable kill(MemberSlot seat) {
        noteIfLeader(seat);
        rack.kill(seat);
        return () -> rack.restart(seat);
    }

    private void noteIfLeader(MemberSlot seat) {
        if (membership.leader().filter(seat::equals).isPresent()) {
            tally.leaderLost();
        }
    }

    private Runnable killAllBut(int spared) {
        List<MemberSlot> taken = rack.taken();
        MemberSlot kept = spared < 0 ? null : taken.get(spared % taken.size());
        List<MemberSlot> victims = taken.stream().filter(seat -> seat != kept).toList();
        victims.parallelStream().forEach(rack::kill);
        return () -> victims.forEach(rack::restart);
    }

    private Runnable stop(MemberSlot seat) {
        noteIfLeader(seat);
        rack.stop(seat);
        return () -> rack.restart(seat);
    }

    private Runnable pauseMember(MemberSlot seat) {
        noteIfLeader(seat);
        rack.pause(seat);
        return () -> rack.resume(seat);
    }

    private interface Link {
        void fail(int host, int peer);
    }

    private Runnable links(MemberSlot seat, Link link) {
        for (MemberSlot other : rack.seats()) {
            if (other != seat) {
                link.fail(seat.host(), other.host());
            }
        }
        return () -> site.heal(seat.host());
    }

    private Runnable cutPair(int place) {
        MemberSlot seat = member(place);
        MemberSlot other = member(Math.abs(place) + 1);
        if (seat == other) {
            return FaultInjector::nothing;
        }
        site.cut(seat.host(), other.host());
        return () -> site.heal(seat.host());
    }

    private Runnable unplug(MemberSlot seat) {
        site.unplug(seat.host());
        return () -> site.heal(seat.host());
    }

    private Runnable slow(List<MemberSlot> seats, int delayMillis, int lossPercent) {
        seats.forEach(seat -> site.slow(seat.host(), delayMillis, lossPercent));
        return () -> seats.forEach(seat -> site.heal(seat.host()));
    }

    private Runnable throttle(MemberSlot seat, int kbitPerSecond) {
        site.throttle(seat.host(), kbitPerSecond);
        writeLargeValuesBeside(seat);
        return () -> site.heal(seat.host());
    }

    private void writeLargeValuesBeside(MemberSlot seat) {
        new LargeValues(tally, random).write(rack.connection(other(seat).host()), LARGE_VALUES);
    }

    private MemberSlot other(MemberSlot seat) {
        List<MemberSlot> others =
                rack.taken().stream().filter(each -> each != seat).toList();
        return others.get(random.nextInt(others.size()));
    }

    private Runnable catchUp(MemberSlot seat, Fault.Disturbance disturbance) throws InterruptedException {
        MemberSlot.Sitter sitter = seat.sitter();
        if (sitter == null) {
            return FaultInjector::nothing;
        }
        Optional<Long> id = memberId(seat);
        noteIfLeader(seat);
        rack.kill(seat);
        MemberConnection connection = rack.connection(other(seat).host());
        Recovery.await(() -> revision(connection, TIMEOUT).isPresent(), LONGEST_WAIT);
        new BulkWrites(connection, tally, random).outrunLog();
        writeLargeValuesBeside(seat);
        site.throttle(seat.host(), TRANSFER_KBIT_PER_SECOND);
        rack.restart(seat);
        if (disturbance == Fault.Disturbance.LEADER_TO_STARTING_RECEIVER) {
            Recovery.await(() -> movesLeaderUntilItStarted(seat, id), LONGEST_WAIT);
        }
        Path incoming = sitter.data().resolve("member/wal/incoming");
        if (Recovery.await(() -> hasFiles(incoming), LONGEST_WAIT)) {
            tally.note("a state transfer was under way: " + disturbance);
        }
        Runnable undo = switch (disturbance) {
            case NONE, LEADER_TO_STARTING_RECEIVER -> FaultInjector::nothing;
            case LEADER_TO_RECEIVER -> moveLeader(seat);
            case LEADER_TO_ANOTHER -> moveLeader(other(seat));
            case FULL_DISK -> fillDisk(seat);
        };
        return () -> {
            undo.run();
            site.heal(seat.host());
        };
    }

    private boolean movesLeaderUntilItStarted(MemberSlot seat, Optional<Long> id) {
        boolean hasStarted = membership
                .status(seat)
                .filter(status -> status.getLeader() != 0)
                .isPresent();
        id.ifPresent(target -> moveLeader(seat, target));
        return hasStarted;
    }

    private static boolean hasFiles(Path directory) {
        String[] names = directory.toFile().list();
        return names != null && names.length > 0;
    }

    private Runnable fillDisk(MemberSlot seat) {
        site.fillDisk(seat.host());
        return () -> {
            site.freeDisk(seat.host());
            rack.restart(seat);
        };
    }

    private Runnable tear(MemberSlot seat, int bytes) {
        MemberSlot.Sitter sitter = seat.sitter();
        if (sitter == null || seat.isBroken()) {
            return FaultInjector::nothing;
        }
        rack.kill(seat);
        LogDamage.tear(sitter.data().resolve("member/wal/log"), bytes, random);
        return () -> rack.restart(seat);
    }

    /** The member must fail to start and log the reason; a new member then replaces it. */
    private Runnable flip(MemberSlot seat, double where) throws InterruptedException {
        MemberSlot.Sitter sitter = seat.sitter();
        if (sitter == null
                || !harm(seat, () -> LogDamage.flip(sitter.data().resolve("member/wal/log"), where, random))) {
            return () -> rack.restart(seat);
        }
        rack.restart(seat);
        MemberProcess process = seat.process();
        awaitEnd(process);
        if (!sitter.equals(seat.sitter())) {
            // the administrator removed the member in the meantime, and its log with it
            return FaultInjector::nothing;
        }
        boolean hasRejected = process == null || !process.isRunning();
        if (!hasRejected || !rack.logEnd(seat, 3000).contains("corrupt")) {
            verdict.broken(
                    "a damaged log is detected and reported",
                    "h%d started on it or did not report it; its log: %s"
                            .formatted(seat.host(), rack.logEnd(seat, 3000)));
        }
        rack.breakData(seat);
        return () -> membership.remove(seat);
    }

    /** Damages a stopped member if the cluster can lose one permanently, and returns true if it did. */
    private boolean harm(MemberSlot seat, BooleanSupplier damage) {
        return membership.undisturbed(() -> {
            if (!allAnswer() || !membership.canSpareOne()) {
                return false;
            }
            rack.kill(seat);
            seat.harm();
            return damage.getAsBoolean();
        });
    }

    private boolean allAnswer() {
        return rack.taken().stream()
                .allMatch(other -> !other.isBroken()
                        && revision(rack.connection(other.host()), TIMEOUT).isPresent());
    }

    private static void awaitEnd(@Nullable MemberProcess process) throws InterruptedException {
        long end = System.nanoTime() + REJECTION.toNanos();
        while (process != null && process.isRunning() && System.nanoTime() < end) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    /**
     * Either the member fails to start, logs the reason and is replaced, or the damage is in an unused page and its responses are
     * checked as usual.
     */
    private Runnable flipState(MemberSlot seat, double where) throws InterruptedException {
        MemberSlot.Sitter sitter = seat.sitter();
        if (sitter == null
                || !harm(seat, () -> StateDamage.flip(sitter.data().resolve("member/state"), where, random))) {
            return () -> rack.restart(seat);
        }
        rack.restart(seat);
        MemberProcess process = seat.process();
        if (Recovery.await(() -> hasEnded(process) || serves(seat, process), REJECTION) && !hasEnded(process)) {
            tally.note("a flipped bit in a database had no effect");
            return FaultInjector::nothing;
        }
        if (!sitter.equals(seat.sitter())) {
            return FaultInjector::nothing; // removed in the meantime
        }
        boolean hasRejected = hasEnded(process);
        if (hasRejected && !rack.logEnd(seat, 3000).contains("is damaged")) {
            verdict.broken(
                    "a damaged database is detected and reported",
                    "h%d exited without reporting it; its log: %s".formatted(seat.host(), rack.logEnd(seat, 3000)));
        }
        if (!hasRejected) {
            return FaultInjector::nothing; // it cannot serve without the others; its recovery is checked later
        }
        tally.note("a damaged database was found");
        rack.breakData(seat);
        return () -> membership.remove(seat);
    }

    private static boolean hasEnded(@Nullable MemberProcess process) {
        return process == null || !process.isRunning();
    }

    private boolean serves(MemberSlot seat, @Nullable MemberProcess process) {
        return process != null
                && process.isRunning()
                && revision(rack.connection(seat.host()), TIMEOUT).isPresent();
    }

    private Runnable addMember() throws InterruptedException {
        membership.add();
        return FaultInjector::nothing;
    }

    private Runnable removeMember(MemberSlot seat) {
        boolean isAllowed =
                rack.taken().size() > FEWEST_MEMBERS && rack.taken().stream().noneMatch(MemberSlot::isBroken);
        if (isAllowed) {
            membership.remove(seat);
        }
        return FaultInjector::nothing;
    }

    private Runnable moveLeader(MemberSlot seat) {
        memberId(seat).ifPresent(id -> moveLeader(seat, id));
        return FaultInjector::nothing;
    }

    private Optional<Long> memberId(MemberSlot seat) {
        return membership.status(seat).map(status -> status.getHeader().getMemberId());
    }

    private void moveLeader(MemberSlot seat, long id) {
        var request = MoveLeaderRequest.newBuilder().setTargetID(id).build();
        membership
                .leader()
                .filter(leader -> !leader.equals(seat))
                .ifPresent(leader -> attempt(() ->
                        rack.connection(leader.host()).maintenance(TIMEOUT).moveLeader(request)));
    }

    private Runnable compact() {
        long revision = mayCompactTo.getAsLong();
        List<MemberSlot> taken = rack.taken();
        MemberSlot seat = taken.get(random.nextInt(taken.size()));
        if (revision > 1) {
            attempt(() -> rack.connection(seat.host())
                    .kv(TIMEOUT)
                    .compact(CompactionRequest.newBuilder()
                            .setRevision(revision)
                            .setPhysical(random.nextBoolean())
                            .build()));
        }
        return FaultInjector::nothing;
    }

    private Runnable defragment(MemberSlot seat) {
        attempt(() -> rack.connection(seat.host())
                .maintenance(Duration.ofSeconds(10))
                .defragment(DefragmentRequest.getDefaultInstance()));
        return FaultInjector::nothing;
    }

    private void attempt(Runnable act) {
        try {
            act.run();
        } catch (StatusRuntimeException e) {
            tally.failed(e.getStatus());
        }
    }

    /** The latest revision from a linearizable read at one member; empty after the timeout. */
    public static Optional<Long> revision(MemberConnection connection, Duration limit) {
        try {
            var request = RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("nothing"))
                    .build();
            return Optional.of(connection.kv(limit).range(request).getHeader().getRevision());
        } catch (StatusRuntimeException e) {
            return Optional.empty();
        }
    }
}
