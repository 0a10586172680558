package io.kvorum.e2e.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Creates ConfigMaps, and checks that the acknowledged ones exist. Thread-safe. */
final class AcknowledgedWrites {
    private static final String PATH = "/api/v1/namespaces/default/configmaps";
    private static final Pattern NAME = Pattern.compile("write-\\d+");
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final AtomicInteger attempts = new AtomicInteger();
    private final Set<String> names = ConcurrentHashMap.newKeySet();

    Set<String> names() {
        return Set.copyOf(names);
    }

    /** Sets the expected names, after the data was replaced on purpose. */
    void resetTo(Set<String> expected) {
        names.clear();
        names.addAll(expected);
    }

    /** Writes until the returned thread is interrupted. */
    Thread startWriting(Host host) {
        return Thread.ofPlatform().daemon().name("power-writer").start(() -> {
            while (!Thread.currentThread().isInterrupted()) {
                write(host);
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        });
    }

    /** Checks that the server accepts a write and has all acknowledged ones. Returns the names that it has. */
    List<String> verify(Host host) {
        Await.until("a write through " + host.name(), Host.LIMIT, () -> write(host));
        var list = new AtomicReference<>("");
        Await.until("a read through " + host.name(), Host.LIMIT, () -> {
            host.request("GET", PATH, "").ifPresent(list::set);
            return !list.get().isEmpty();
        });
        List<String> found =
                NAME.matcher(list.get()).results().map(MatchResult::group).toList();
        assertThat(names.stream().filter(name -> !found.contains(name)))
                .as("lost writes")
                .isEmpty();
        return found;
    }

    private boolean write(Host host) {
        String name = "write-" + attempts.incrementAndGet();
        String json = """
                {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "%s"}}""".formatted(name);
        return host.request("POST", PATH, json).isPresent() && names.add(name);
    }
}
