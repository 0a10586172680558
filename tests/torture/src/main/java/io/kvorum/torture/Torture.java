package io.kvorum.torture;

import io.kvorum.server.host.Logging;
import io.kvorum.torture.cluster.JavaCommand;
import io.kvorum.torture.cluster.LabTestbed;
import io.kvorum.torture.cluster.LoopbackTestbed;
import io.kvorum.torture.cluster.MemberSlot;
import io.kvorum.torture.cluster.MemberSlots;
import io.kvorum.torture.cluster.Membership;
import io.kvorum.torture.cluster.Testbed;
import io.kvorum.torture.fault.FaultInjector.Parts;
import io.kvorum.torture.fault.Recovery;
import io.kvorum.torture.history.RunStatistics;
import io.kvorum.torture.history.Violations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs rounds of faults on a cluster until an invariant is violated or the time is up. Single-use. */
public final class Torture {
    private static final int HOSTS = 4;
    private static final int MEMBERS = 3;
    private static final Duration ROUND = Duration.ofSeconds(60);
    private static final Duration PROGRESS = Duration.ofSeconds(10);
    /** Not a guarantee under test: on a busy host, a member takes a minute to start. */
    private static final Duration START = Duration.ofMinutes(4);

    /** The pause is generous, because a run may share the host. */
    private static final FaultPlan.CatchUp OCCASIONAL_CATCH_UP =
            new FaultPlan.CatchUp(150, 100_000, Duration.ofSeconds(3));

    private static final int ROUNDS_PER_CYCLE = 10;

    private final long seed;
    private final FaultPlan plan;
    private final Consumer<String> out;
    private final Path directory;
    private final RunStatistics tally = new RunStatistics();
    private final Violations verdict = new Violations();

    /** @param out receives progress lines */
    public Torture(long seed, Consumer<String> out) {
        this(seed, new FaultPlan.Everything(), out);
    }

    Torture(long seed, FaultPlan plan, Consumer<String> out) {
        this.plan = plan;
        this.seed = seed;
        this.out = out;
        this.directory = Path.of(System.getProperty("java.io.tmpdir"), "kvorum-torture-" + seed);
    }

    /** The reason why this host cannot inject network and disk faults; empty if it can. */
    public static Optional<String> whyNoFaults() {
        return LabTestbed.whyNot();
    }

    /** Returns the violations. If there are any, the files needed to investigate them are kept. */
    public List<String> run(Duration length) throws InterruptedException {
        out.accept("seed %d; to replay: --seed %d".formatted(seed, seed));
        return run(length, null);
    }

    /** Custom faults that replace the seed's schedule. */
    interface Trial {
        void make(Parts parts) throws InterruptedException;
    }

    List<String> run(Duration length, @Nullable Trial trial) throws InterruptedException {
        Logging.start(false);
        MemberSlots.delete(directory);
        createDirectory();
        Optional<String> noFaults = whyNoFaults();
        noFaults.ifPresent(reason -> out.accept("injecting only process faults, no network or disk faults: " + reason));
        if (noFaults.isPresent() && !(plan instanceof FaultPlan.Everything)) {
            throw new IllegalStateException("limiting the bandwidth needs lab hosts: " + noFaults.get());
        }
        // a single catch-up is a benchmark, in which the copy competes with the log for the real disk
        boolean hasSmallDisks = !(plan instanceof FaultPlan.CatchUp);
        try (Testbed site = noFaults.isEmpty()
                        ? LabTestbed.up(directory, HOSTS, hasSmallDisks)
                        : new LoopbackTestbed(directory, HOSTS);
                MemberSlots rack = new MemberSlots(site, directory, JavaCommand.ofThisCheckout(), MEMBERS, tally)) {
            var parts = new Parts(site, rack, new Membership(rack, tally), tally, verdict, this::note);
            Thread progress = Thread.ofVirtual().name("progress").start(() -> tellProgress(parts));
            rack.startAll();
            try {
                rounds(parts, length, trial);
            } catch (InterruptedException e) {
                out.accept("interrupted: the last round is not checked");
            } finally {
                progress.interrupt();
                // clean up even after an interrupt
                boolean ignored = Thread.interrupted();
            }
            if (!verdict.isClean()) {
                keepData(rack);
            }
        }
        tally.summary().lines().forEach(out);
        verdict.violations().forEach(violation -> out.accept("VIOLATION " + violation));
        if (verdict.isClean()) {
            MemberSlots.delete(directory);
        } else {
            out.accept("seed %d: the evidence is in %s".formatted(seed, directory));
        }
        return verdict.violations().stream().map(Violations.Violation::promise).toList();
    }

    private void createDirectory() {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void rounds(Parts parts, Duration length, @Nullable Trial trial) throws InterruptedException {
        if (!new Recovery(parts, START).recover()) {
            return;
        }
        if (trial != null) {
            var round = new Round(parts, 0, seed, false);
            round.run(() -> trial.make(parts));
            keepEvidence(round);
            return;
        }
        // measured from now, because on a slow host the members' startup could use all the time
        long end = System.nanoTime() + length.toNanos();
        boolean continues = true;
        for (int number = 0; continues && verdict.isClean() && System.nanoTime() < end; number++) {
            Duration left = Duration.ofNanos(end - System.nanoTime());
            continues = step(parts, number, left.compareTo(ROUND) < 0 ? left : ROUND);
        }
    }

    /** Returns false if the run is over. */
    private boolean step(Parts parts, int number, Duration length) throws InterruptedException {
        var random = new Random(seed * 31 + number);
        switch (plan) {
            case FaultPlan.CatchUp catchUp -> {
                out.accept(new LargeTransfer(parts, catchUp, random).run());
                return false;
            }
            case FaultPlan.Backlogs _ -> new SendQueueBacklog(parts, random).run();
            case FaultPlan.Transfers _ -> round(parts, number, length, true);
            case FaultPlan.Everything _ -> {
                switch (parts.site().hasFaults() ? number % ROUNDS_PER_CYCLE : 0) {
                    case 1, 3, 5, 7 -> round(parts, number, length, true);
                    case 4 -> new SendQueueBacklog(parts, random).run();
                    case 8 -> out.accept(new LargeTransfer(parts, OCCASIONAL_CATCH_UP, random).run());
                    default -> round(parts, number, length, false);
                }
            }
        }
        return true;
    }

    private void round(Parts parts, int number, Duration length, boolean hasTransfers) throws InterruptedException {
        var round = new Round(parts, number, seed, hasTransfers);
        round.run(length);
        keepEvidence(round);
    }

    private void keepEvidence(Round round) {
        if (!verdict.isClean()) {
            round.writeEvidence(directory);
        }
    }

    private synchronized void note(String line) {
        try {
            Files.writeString(
                    directory.resolve("diary.txt"),
                    LocalTime.now(java.time.ZoneOffset.UTC).truncatedTo(ChronoUnit.MILLIS) + " " + line + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void tellProgress(Parts parts) {
        long startedAt = System.nanoTime();
        long before = 0;
        try {
            while (true) {
                TimeUnit.MILLISECONDS.sleep(PROGRESS.toMillis());
                long now = tally.operations();
                out.accept(String.format(
                        Locale.ROOT,
                        "%4d s: %d calls completed (%d/s), %d not; %d faults; %d members; longest gap %.1f s",
                        (System.nanoTime() - startedAt) / 1_000_000_000,
                        now,
                        (now - before) / PROGRESS.toSeconds(),
                        tally.unanswered(),
                        tally.faults(),
                        parts.rack().taken().size(),
                        tally.longestGap().toMillis() / 1000.0));
                before = now;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void keepData(MemberSlots rack) {
        for (MemberSlot seat : rack.taken()) {
            MemberSlot.Sitter sitter = seat.sitter();
            rack.kill(seat);
            if (sitter != null && Files.exists(sitter.data())) {
                MemberSlots.copy(sitter.data(), directory.resolve("data-" + sitter.name()));
            }
        }
    }
}
