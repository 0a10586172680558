package io.kvorum.scheduler;

import io.fabric8.kubernetes.api.model.Binding;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ApiErrors;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.model.task.Threads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Binds pods concurrently, with a limit on the requests in flight. A pod that waits for its volumes does not count against that limit;
 * the number of waiting threads is bounded by the number of pending pods. Thread-safe.
 */
final class Binder implements AutoCloseable {
    /** Enough concurrent writes for the store to commit them in batches. */
    static final int MAX_IN_FLIGHT = 64;

    private static final Logger LOG = LoggerFactory.getLogger(Binder.class);
    private static final Duration SLOT_TIMEOUT = Duration.ofMinutes(1);
    /** The HTTP statuses for which an immediate retry would get the same response: bad request, forbidden and invalid. */
    private static final List<Integer> REJECTIONS = List.of(400, 403, 422);

    /** A decision to write, with the pod's PersistentVolumeClaims and the devices allocated for it. */
    record Request(
            Pod pod,
            List<ObjectKey> claims,
            String node,
            Map<ObjectKey, AllocationResult> devices,
            SchedulingAttempt attempt) {}

    /**
     * The receivers of a binding's outcome, called on any thread.
     *
     * @param onFailure gets a message for the user if an immediate retry would fail too
     */
    record Callbacks(Consumer<Request> onBound, BiConsumer<Request, Optional<String>> onFailure) {}

    private final ObjectApi api;
    private final EventRecorder events;
    private final ClaimBinding claims;
    private final DeviceBinding devices;
    private final Callbacks callbacks;
    private final Semaphore slots = new Semaphore(MAX_IN_FLIGHT, true);
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(Threads.virtual("bind"));

    Binder(ObjectApi api, EventRecorder events, ClaimBinding claims, DeviceBinding devices, Callbacks callbacks) {
        this.api = api;
        this.events = events;
        this.claims = claims;
        this.devices = devices;
        this.callbacks = callbacks;
    }

    /** Waits for a free slot, which must be passed on with {@link #bind} or given back with {@link #release}. */
    boolean reserve(Duration timeout) throws InterruptedException {
        return slots.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    void release() {
        slots.release();
    }

    void bind(Request request) {
        threads.execute(() -> run(request));
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    private void run(Request request) {
        boolean hasSlot = true;
        try {
            if (!request.pod.getSpec().getResourceClaims().isEmpty()) {
                devices.reserve(request.pod, request.devices);
            }
            Map<ObjectKey, Long> selected =
                    request.claims.isEmpty() ? Map.of() : claims.select(request.claims, request.node);
            if (!selected.isEmpty()) {
                hasSlot = false;
                release();
                claims.await(request.pod, selected);
                hasSlot = reserve(SLOT_TIMEOUT);
            }
            if (hasSlot) {
                write(request);
                callbacks.onBound.accept(request);
            } else {
                callbacks.onFailure.accept(request, Optional.empty());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // another server is the leader
        } catch (RuntimeException e) { // top-level handler of the thread: the pod is scheduled again
            failed(request, e);
        } finally {
            if (hasSlot) {
                release();
            }
        }
    }

    private void write(Request request) {
        if (!request.claims.isEmpty()) {
            claims.rejectIfUnreachable(request.claims, request.node);
        }
        ObjectKey key = ObjectKey.of(request.pod);
        ObjectMeta metadata = new ObjectMeta();
        metadata.setNamespace(key.namespace());
        metadata.setName(key.name());
        metadata.setUid(request.pod.getMetadata().getUid());
        ObjectReference target = new ObjectReference();
        target.setKind("Node");
        target.setName(request.node);
        api.createAt(
                "/api/v1/namespaces/" + key.namespace() + "/pods/" + key.name() + "/binding",
                new Binding("v1", "Binding", metadata, target));
        events.record(
                request.pod,
                EventRecorder.NORMAL,
                "Scheduled",
                new EventRecorder.Action("Binding"),
                "Successfully assigned " + key + " to " + request.node);
    }

    private void failed(Request request, RuntimeException failure) {
        if (threads.isShutdown()) {
            return;
        }
        LOG.atDebug()
                .addKeyValue("pod", ObjectKey.of(request.pod))
                .addKeyValue("node", request.node)
                .setCause(failure)
                .log("binding failed");
        callbacks.onFailure.accept(
                request,
                switch (failure) {
                    case ClaimBinding.Unbound unbound -> Optional.of(String.valueOf(unbound.getMessage()));
                    case KubernetesClientException response
                    when REJECTIONS.contains(response.getCode()) ->
                        Optional.of("binding rejected: " + ApiErrors.message(response));
                    default -> Optional.empty();
                });
    }
}
