package io.kvorum.bench;

import io.kvorum.bench.measure.Latencies;
import io.kvorum.bench.measure.ProcessStats;
import io.kvorum.bench.measure.Waits;
import io.kvorum.bench.measure.Window;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/** Clients that each write sequentially on a dedicated thread. Not thread-safe. */
final class BlockingClients {
    private final ProcessStats server;
    private final Write write;

    /** @param server the process under test */
    BlockingClients(ProcessStats server, Write write) {
        this.server = server;
        this.write = write;
    }

    /** A blocking write. Thread-safe. */
    @FunctionalInterface
    interface Write {
        void run(RandomGenerator random);
    }

    /** @param bytes the bytes that the whole server process wrote to disk, per write */
    record Figures(double perSecond, double p50Millis, double p99Millis, double cpuMicros, double bytes) {
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%,.0f a second, p50 %.2f ms, p99 %.2f ms, %.0f us of CPU time and %.1f KB to disk each",
                    perSecond,
                    p50Millis,
                    p99Millis,
                    cpuMicros,
                    bytes / 1000);
        }

        static Figures median(List<Figures> figures) {
            return figures.stream()
                    .sorted(Comparator.comparingDouble(Figures::perSecond))
                    .toList()
                    .get(figures.size() / 2);
        }
    }

    /** @param pause the interval between the writes of one client; there is no wait if a write takes longer */
    Figures measure(int clients, Duration lead, Duration length, Duration pause) {
        Window window = Window.in(lead, length);
        record Meter(double cpuSeconds, long writtenBytes) {}
        List<Meter> meters = new ArrayList<>();
        Thread reader = Thread.ofPlatform().start(() -> {
            window.awaitStart();
            meters.add(new Meter(server.cpuSeconds(), server.writtenBytes()));
            window.awaitEnd();
            meters.add(new Meter(server.cpuSeconds(), server.writtenBytes()));
        });
        Latencies found = together(clients, random -> writeUntilOver(window, pause, random));
        try {
            reader.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
        double writes = Math.max(1, found.size());
        return new Figures(
                found.size() / window.seconds(),
                found.millisAt(0.5),
                found.millisAt(0.99),
                (meters.getLast().cpuSeconds() - meters.getFirst().cpuSeconds()) * 1e6 / writes,
                (meters.getLast().writtenBytes() - meters.getFirst().writtenBytes()) / writes);
    }

    private Latencies writeUntilOver(Window window, Duration pause, RandomGenerator random) {
        Latencies latencies = new Latencies();
        long next = System.nanoTime();
        while (!window.isOver(next)) {
            Waits.pause(Duration.ofNanos(next - System.nanoTime()));
            long sent = System.nanoTime();
            write.run(random);
            long now = System.nanoTime();
            if (window.holds(now)) {
                latencies.add(now - sent);
            }
            next = Math.max(now, next + pause.toNanos());
        }
        return latencies;
    }

    @FunctionalInterface
    interface Client {
        Latencies run(RandomGenerator random);
    }

    static Latencies together(int clients, Client client) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Latencies>> running = new ArrayList<>();
            for (int seed = 0; seed < clients; seed++) {
                RandomGenerator random = RandomGeneratorFactory.getDefault().create(seed);
                running.add(threads.submit(() -> client.run(random)));
            }
            List<Latencies> parts = new ArrayList<>();
            for (Future<Latencies> each : running) {
                parts.add(each.get());
            }
            return Latencies.merged(parts);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("a write failed", e.getCause());
        }
    }
}
