package io.kvorum.torture;

import io.kvorum.torture.client.Clients;
import io.kvorum.torture.client.LeaseHolder;
import io.kvorum.torture.client.RecordingClient;
import io.kvorum.torture.client.WatchClient;
import io.kvorum.torture.fault.FaultInjector;
import io.kvorum.torture.fault.FaultInjector.Parts;
import io.kvorum.torture.fault.FaultSchedule;
import io.kvorum.torture.fault.Recovery;
import io.kvorum.torture.history.Operation;
import io.kvorum.torture.history.OperationLog;
import io.kvorum.torture.history.RunStatistics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** Applies load and faults to a running cluster for a while, then checks the history. Single-use. */
final class Round {
    private static final int REGISTER_CLIENTS = 6;
    private static final int TRANSFER_CLIENTS = 2;
    private static final int STALE_CLIENTS = 2;
    private static final int LEASE_CLIENTS = 3;
    private static final int WATCHERS = 4;
    private static final long HISTORY_KEPT = 300;
    private static final Duration CATCH_UP = Duration.ofSeconds(40);

    private final Parts parts;
    private final RunStatistics tally;
    private final Recovery recovery;
    private final OperationLog book;
    private final Random random;
    private final String prefix;
    private final boolean hasTransfers;
    private final AtomicBoolean clientsAreOver = new AtomicBoolean();
    private final AtomicBoolean watchersAreOver = new AtomicBoolean();
    private final List<Thread> clients = new ArrayList<>();
    private final List<WatchClient> watchers = new ArrayList<>();
    private final List<Thread> watcherThreads = new ArrayList<>();

    Round(Parts parts, int number, long seed, boolean hasTransfers) {
        this.parts = parts;
        this.tally = parts.tally();
        this.recovery = new Recovery(parts);
        this.book = new OperationLog(parts.verdict());
        this.random = new Random(seed * 31 + number);
        this.prefix = "round" + number;
        this.hasTransfers = hasTransfers;
    }

    void run(Duration length) throws InterruptedException {
        run(() -> makeTrouble(length));
    }

    /** The faults applied while the clients run. */
    interface Trial {
        void make() throws InterruptedException;
    }

    void run(Trial trial) throws InterruptedException {
        long first = recovery.revision().orElse(0L) + 1;
        startWatchers(first);
        startClients();
        tally.underFaults(true);
        trial.make();
        clientsAreOver.set(true);
        join(clients);
        tally.underFaults(false);
        boolean isWhole = recovery.recover();
        long last = recovery.revision().orElse(0L);
        if (isWhole) {
            Recovery.await(() -> watchers.stream().allMatch(watcher -> watcher.next() > last), CATCH_UP);
        }
        watchersAreOver.set(true);
        join(watcherThreads);
        if (isWhole) {
            watchers.stream()
                    .filter(watcher -> watcher.next() <= last)
                    .forEach(watcher -> parts.verdict()
                            .broken(
                                    "a watcher eventually receives all events",
                                    "%s received events up to revision %d of %d"
                                            .formatted(watcher.name(), watcher.next() - 1, last)));
            recovery.compareHashes(last);
        }
        new HistoryChecker(book, tally).judge();
    }

    private void startWatchers(long firstRevision) {
        for (int i = 0; i < WATCHERS; i++) {
            var watching = new WatchClient(
                    "watcher " + i,
                    parts.rack(),
                    new Random(random.nextLong()),
                    book,
                    firstRevision,
                    watchersAreOver::get);
            watchers.add(watching);
            watcherThreads.add(Thread.ofVirtual().name(watching.name()).start(watching));
        }
    }

    private interface Life {
        void live(RecordingClient caller) throws InterruptedException;
    }

    private void startClients() {
        var lives = new Clients(prefix, clientsAreOver::get);
        Stream.generate(() -> (Life) lives::registers).limit(REGISTER_CLIENTS).forEach(this::start);
        Stream.generate(() -> (Life) lives::transfers).limit(TRANSFER_CLIENTS).forEach(this::start);
        Stream.generate(() -> (Life) lives::staleReads).limit(STALE_CLIENTS).forEach(this::start);
        for (int i = 0; i < LEASE_CLIENTS; i++) {
            start(caller -> new LeaseHolder(caller, parts.rack(), book, tally, prefix, clientsAreOver::get).run());
        }
        clients.add(Thread.ofVirtual().name("connections").start(this::keepConnecting));
    }

    private void start(Life life) {
        int number = clients.size();
        var caller = new RecordingClient(number, parts.rack(), new Random(random.nextLong()), book, tally);
        clients.add(Thread.ofVirtual().name("client-" + number).start(() -> {
            try {
                life.live(caller);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException e) {
                parts.verdict().broken("clients do not fail", "client %d: %s".formatted(number, e));
                e.printStackTrace();
            }
        }));
    }

    private void keepConnecting() {
        try {
            while (!watchersAreOver.get()) {
                parts.rack().retryConnections();
                TimeUnit.MILLISECONDS.sleep(300);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void join(List<Thread> threads) throws InterruptedException {
        for (Thread thread : threads) {
            if (!thread.getName().equals("connections")) {
                thread.join(Duration.ofSeconds(30));
            }
        }
    }

    private void makeTrouble(Duration length) throws InterruptedException {
        var faults = new FaultInjector(parts, new Random(random.nextLong()), this::mayCompactTo);
        var upkeep = new FaultInjector(parts, new Random(random.nextLong()), this::mayCompactTo);
        FaultSchedule faultSchedule = hasTransfers
                ? FaultSchedule.transfers(random, length)
                : FaultSchedule.faults(random, length, parts.site().hasFaults());
        FaultSchedule upkeepSchedule = FaultSchedule.upkeep(random, length);
        long end = System.nanoTime() + length.toNanos();
        Thread administrator = Thread.ofVirtual().name("upkeep").start(() -> {
            try {
                upkeep.run(upkeepSchedule, () -> System.nanoTime() > end);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        faults.run(faultSchedule, () -> System.nanoTime() > end);
        administrator.join();
    }

    /** A revision that every watcher received long ago. */
    private long mayCompactTo() {
        return watchers.stream().mapToLong(WatchClient::next).min().orElse(0) - HISTORY_KEPT;
    }

    /** Writes all requests and responses of the clients. */
    void writeEvidence(Path directory) {
        try {
            Files.createDirectories(directory);
            Files.write(
                    directory.resolve(prefix + "-calls.txt"),
                    book.deeds().stream().map(Operation::toString).toList());
            Files.write(
                    directory.resolve(prefix + "-history.txt"), book.chronicle().lines());
            Files.write(
                    directory.resolve(prefix + "-leases.txt"),
                    book.leases().stream().map(Object::toString).toList());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot keep the evidence in " + directory, e);
        }
    }
}
