package io.kvorum.testkit.process;

import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Runs clusters in a child process, and communicates with it through its standard input and output. Thread-safe. */
public final class ChildProcessRuntime implements ClusterRuntime {
    /** Each command has its own deadline in the child. This one applies if the child hangs. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofHours(1);

    private static final List<String> EXITED =
            List.of("state", "the child process of the test cluster has exited; its messages are on standard error");

    private final RuntimeCache cache;
    private final Process process;
    private final ObjectOutputStream requests;
    private final AtomicLong ids = new AtomicLong();
    private final Map<Long, CompletableFuture<List<String>>> waiting = new ConcurrentHashMap<>();
    private volatile boolean isAlive = true;

    public static ChildProcessRuntime start() {
        return new ChildProcessRuntime(RuntimeCache.open(
                CacheDirectory.candidates(), JdkFinder.ofThisHost().find()));
    }

    ChildProcessRuntime(RuntimeCache cache) {
        this.cache = cache;
        try {
            process = cache.startCluster();
            requests = new ObjectOutputStream(process.getOutputStream());
        } catch (IOException e) {
            throw new UncheckedIOException("failed to start the child process of the test cluster", e);
        }
        startDaemon("kvorum-responses", this::readResponses);
        startDaemon(
                "kvorum-log",
                () -> process.errorReader(StandardCharsets.UTF_8).lines().forEach(line -> System.err.println(line)));
    }

    private static void startDaemon(String name, Runnable work) {
        var thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
    }

    private void readResponses() {
        try {
            var in = new ObjectInputStream(process.getInputStream());
            in.setObjectInputFilter(ObjectInputFilter.Config.createFilter("java.lang.String;!*"));
            while (true) {
                List<String> response = List.of((String[]) in.readObject());
                cache.clusterStarted();
                Optional.ofNullable(waiting.get(Long.parseLong(response.get(0))))
                        .ifPresent(call -> call.complete(response.subList(1, response.size())));
            }
        } catch (IOException | ClassNotFoundException e) {
            process.destroyForcibly();
            isAlive = false;
            waiting.values().forEach(call -> call.complete(EXITED));
        }
    }

    public boolean isAlive() {
        return isAlive;
    }

    ProcessHandle process() {
        return process.toHandle();
    }

    @Override
    public List<String> call(List<String> request) {
        long id = ids.incrementAndGet();
        var response = new CompletableFuture<List<String>>();
        waiting.put(id, response);
        try {
            synchronized (requests) {
                requests.reset();
                requests.writeObject(Stream.concat(Stream.of(Long.toString(id)), request.stream())
                        .toArray(String[]::new));
                requests.flush();
            }
            return isAlive ? response.get(RESPONSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS) : EXITED;
        } catch (IOException e) {
            return EXITED;
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException("the child process of the test cluster does not respond", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the test cluster", e);
        } finally {
            waiting.remove(id);
        }
    }
}
