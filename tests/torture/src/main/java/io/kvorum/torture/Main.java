package io.kvorum.torture;

import java.io.PrintWriter;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Injects faults into a cluster until it is stopped. */
@Command(
        name = "torture",
        description = "Injects faults into a cluster of real processes until an invariant is violated, the time is up, "
                + "or the run is interrupted.",
        mixinStandardHelpOptions = true)
public final class Main implements Callable<Integer> {
    private static final long MAX_SECONDS_TO_END = 60;

    @Spec
    private CommandSpec spec;

    @Option(names = "--seconds", description = "Duration; without this and --hours, runs until interrupted.")
    private @Nullable Long seconds;

    @Option(names = "--hours")
    private @Nullable Long hours;

    @Option(names = "--seed", description = "Seed of the fault schedule; random by default.")
    private @Nullable Long seed;

    @Option(names = "--only", description = "One kind of fault: transfers or backlogs.")
    private @Nullable Only only;

    @Option(
            names = "--catch-up",
            paramLabel = "MB",
            description =
                    "A benchmark instead: one member receives this much state; fails if writes pause for over 1 s.")
    private @Nullable Integer catchUpMegabytes;

    @Option(names = "--kbit", defaultValue = "10000", description = "Bandwidth for --catch-up (default: 10000).")
    private int kbitPerSecond;

    private enum Only {
        TRANSFERS,
        BACKLOGS
    }

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Main())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        long chosen = seed == null ? new SecureRandom().nextInt(Integer.MAX_VALUE) : seed;
        var torture = new Torture(chosen, plan(), line -> {
            out.println(line);
            out.flush();
        });
        var over = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(endingOf(Thread.currentThread(), over));
        try {
            return torture.run(length()).isEmpty() ? 0 : 1;
        } finally {
            over.countDown();
        }
    }

    /** A shutdown hook that prints the result of an interrupted run and removes its hosts. */
    private static Thread endingOf(Thread torturer, CountDownLatch over) {
        return new Thread(() -> {
            torturer.interrupt();
            try {
                boolean ignored = over.await(MAX_SECONDS_TO_END, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private FaultPlan plan() {
        if (catchUpMegabytes != null) {
            return new FaultPlan.CatchUp(catchUpMegabytes, kbitPerSecond, Duration.ofSeconds(1));
        }
        return switch (only) {
            case null -> new FaultPlan.Everything();
            case TRANSFERS -> new FaultPlan.Transfers();
            case BACKLOGS -> new FaultPlan.Backlogs();
        };
    }

    private Duration length() {
        if (seconds != null) {
            return Duration.ofSeconds(seconds);
        }
        return hours == null ? Duration.ofDays(3650) : Duration.ofHours(hours);
    }
}
