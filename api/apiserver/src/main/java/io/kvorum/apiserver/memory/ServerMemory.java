package io.kvorum.apiserver.memory;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.http.ClientRequest;
import io.kvorum.http.Exchange;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.share.ClientKey;
import io.kvorum.registry.Registry;
import io.kvorum.registry.cache.ResourceUsage;
import io.kvorum.registry.request.WriteOptions;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Rejects writes that add data under {@link MemoryPressure}, reports the memory pressure, and divides {@link RequestMemory} among
 * requests. Thread-safe.
 */
public final class ServerMemory {
    private static final Logger LOG = LoggerFactory.getLogger(ServerMemory.class);
    private static final Duration REQUEST_WAIT = Duration.ofSeconds(10);
    private static final Duration BETWEEN_REPORTS = Duration.ofMinutes(5);
    /**
     * The number of bytes by which an update may grow an object under memory pressure, for example with a changed timestamp or field
     * manager.
     */
    private static final int TOLERATED_GROWTH_BYTES = 512;
    /** A status up to this size is always accepted, because nodes and pods must keep reporting. */
    private static final int TOLERATED_STATUS_BYTES = 64 << 10;

    private final Registry registry;
    private final Heap heap;
    private final InstantSource clock;
    private final MemoryPressure pressure;
    private final RequestMemory bodies;
    private final RequestMemory requests;
    private final Counter rejected;
    private final AtomicLong nextReportNanos = new AtomicLong(System.nanoTime());
    private final AtomicBoolean isLogged = new AtomicBoolean();
    private volatile Supplier<Optional<String>> otherShortage = Optional::empty;

    public ServerMemory(Registry registry, Heap heap, PrometheusRegistry metrics, InstantSource clock) {
        this.registry = registry;
        this.heap = heap;
        this.clock = clock;
        this.pressure = new MemoryPressure(registry::heapBytes, heap, System::nanoTime);
        this.bodies = new RequestMemory(heap.limitBytes() / 12, RequestCosts.FREE_BODY_BYTES, Duration.ZERO);
        this.requests = new RequestMemory(
                heap.limitBytes() / 12, RequestCosts.ofBody(RequestCosts.FREE_BODY_BYTES), REQUEST_WAIT);
        this.rejected = Counter.builder()
                .name("kvorum_memory_rejected_writes_total")
                .help("Writes rejected because the server is near its heap limit.")
                .register(metrics);
        gauge(
                metrics,
                "kvorum_memory_pressure",
                "1 while writes that add data are rejected.",
                () -> pressure.isHigh() ? 1 : 0);
        gauge(
                metrics,
                "kvorum_memory_objects_bytes",
                "Estimated heap for all stored objects.",
                pressure::estimatedBytes);
        gauge(
                metrics,
                "kvorum_memory_objects_limit_bytes",
                "Estimate above which writes are rejected.",
                pressure::estimateLimitBytes);
        gauge(
                metrics,
                "kvorum_memory_cached_values_bytes",
                "Object values held by the watch cache.",
                registry::cachedBytes);
        gauge(
                metrics,
                "kvorum_memory_requests_bytes",
                "Heap reserved by large requests in flight.",
                () -> bodies.usedBytes() + requests.usedBytes());
    }

    private static void gauge(PrometheusRegistry metrics, String name, String help, LongSupplier value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(callback -> callback.call((double) value.getAsLong()))
                .register(metrics);
    }

    /** Adds a shortage other than that of memory. */
    public void rejectGrowthWhile(Supplier<Optional<String>> reason) {
        otherShortage = reason;
    }

    public Reservations reserve(String user, Exchange exchange) {
        ClientKey client = exchange.clientKey(user);
        ClientRequest request = exchange.clientRequest().orElse(null);
        return new Reservations(this, bodies.open(client, request), requests.open(client, request));
    }

    /**
     * @param oldBytes 0 for a create
     * @throws ApiException 507 when the write adds data under memory pressure
     */
    public void admit(RequestInfo request, int bytes, int oldBytes) {
        if (!addsData(request, bytes, oldBytes)) {
            return;
        }
        otherShortage.get().ifPresent(reason -> {
            throw insufficientStorage(reason);
        });
        if (!pressure.isHigh()) {
            if (isLogged.get() && isLogged.getAndSet(false)) {
                LOG.atInfo().log("memory pressure has ended; accepting writes again");
            }
            return;
        }
        rejected.inc();
        String message = describePressure();
        long due = nextReportNanos.get();
        if (System.nanoTime() - due >= 0
                && nextReportNanos.compareAndSet(due, System.nanoTime() + BETWEEN_REPORTS.toNanos())) {
            report(message);
        }
        throw insufficientStorage(message);
    }

    private static ApiException insufficientStorage(String message) {
        return new ApiException(new ApiStatus(507, "InsufficientStorage", message, null));
    }

    /** May run a garbage collection. */
    public List<NodeProblem> problems() {
        return pressure.isHigh()
                ? List.of(new NodeProblem(ProblemKind.SERVER_MEMORY_PRESSURE, describePressure()))
                : List.of();
    }

    private String describePressure() {
        return ("the server is near its heap limit of %d MiB and rejects writes that add data; delete objects or add memory."
                        + " The largest resources in memory are %s")
                .formatted(heap.limitBytes() >> 20, registry.describeLargest(ResourceUsage::heapBytes));
    }

    private static boolean addsData(RequestInfo request, int bytes, int oldBytes) {
        if (oldBytes == 0) {
            // A node that cannot renew its lease becomes NotReady.
            return !request.namespace().equals("kube-node-lease");
        }
        boolean isStatus = request.subresource().equals("status") && bytes <= TOLERATED_STATUS_BYTES;
        return !isStatus && bytes > oldBytes + TOLERATED_GROWTH_BYTES;
    }

    private void report(String message) {
        boolean isFirst = !isLogged.getAndSet(true);
        (isFirst ? LOG.atError() : LOG.atDebug())
                .addKeyValue("reason", message)
                .log("rejecting writes under memory pressure");
        String now = clock.instant().truncatedTo(ChronoUnit.SECONDS).toString();
        ObjectNode event = Tree.object().put("apiVersion", "v1").put("kind", "Event");
        event.putObject("metadata").put("generateName", "memory-pressure-");
        event.putObject("involvedObject")
                .put("apiVersion", "v1")
                .put("kind", "Namespace")
                .put("name", "kube-system");
        event.putObject("source").put("component", "kube-apiserver");
        event.put("type", "Warning").put("reason", "ServerMemoryPressure").put("message", message);
        event.put("count", 1).put("firstTimestamp", now).put("lastTimestamp", now);
        try {
            registry.create(registry.type(KnownResources.EVENTS), "default", event, WriteOptions.PLAIN);
        } catch (ApiException e) {
            (isFirst ? LOG.atWarn() : LOG.atDebug())
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to record the memory pressure event");
        }
    }
}
