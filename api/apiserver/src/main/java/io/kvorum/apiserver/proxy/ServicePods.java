package io.kvorum.apiserver.proxy;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The pods of one Service that the API server calls. A pod that failed recently is tried last. Thread-safe. */
public final class ServicePods {
    /** Long enough to retransmit a lost SYN, and short enough to try another pod if a node is down. */
    public static final Duration CONNECT_DEADLINE = Duration.ofSeconds(3);

    private static final Duration LEFT_ALONE = Duration.ofSeconds(2);

    /** @param at by {@link System#nanoTime} */
    private record Failure(long at, String reason) {
        boolean isFresh() {
            return System.nanoTime() - at < LEFT_ALONE.toNanos();
        }
    }

    private final String namespace;
    private final String name;
    private final int port;
    private final ServiceBackends backends;
    /** The last failure of each pod; only existing pods have an entry. */
    private final Map<InetSocketAddress, Failure> failures = new ConcurrentHashMap<>();

    /** @param port the Service port, not the target port */
    public ServicePods(String namespace, String name, int port, ServiceBackends backends) {
        this.namespace = namespace;
        this.name = name;
        this.port = port;
        this.backends = backends;
    }

    /**
     * Returns the ready pods' addresses in the order to try, at least one.
     *
     * @throws io.kvorum.apimachinery.status.ApiException 404 or 503 if there are none
     */
    public List<InetSocketAddress> ready() {
        List<InetSocketAddress> ready = backends.ready(namespace, name, Integer.toString(port));
        failures.keySet().retainAll(ready);
        Map<Boolean, List<InetSocketAddress>> sorted =
                ready.stream().collect(Collectors.partitioningBy(this::hasJustFailed));
        return Stream.of(false, true)
                .flatMap(hasFailed -> sorted.getOrDefault(hasFailed, List.of()).stream())
                .toList();
    }

    boolean hasJustFailed(InetSocketAddress pod) {
        Failure failure = failures.get(pod);
        return failure != null && failure.isFresh();
    }

    /** Records a failed connection or a timeout. */
    public void failed(InetSocketAddress pod, String reason) {
        failures.put(pod, new Failure(System.nanoTime(), reason));
    }

    /** Returns the causes of the recent failures. */
    String reasons() {
        return failures.values().stream().map(Failure::reason).sorted().collect(Collectors.joining("; "));
    }
}
