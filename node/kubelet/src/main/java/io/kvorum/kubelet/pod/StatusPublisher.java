package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.objects.PodState;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.node.ApiOutage;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.Backoff;
import io.kvorum.network.LocalPods;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends the latest status of each pod to the API server, one request per pod at a time, and retries until it succeeds. {@link #publish}
 * never blocks. Thread-safe.
 */
final class StatusPublisher implements AutoCloseable {
    private static final Backoff RETRY = new Backoff(Duration.ofMillis(200), Duration.ofSeconds(10));

    private record Report(Pod pod, PodStatus status, boolean last) {}

    private final PodStatusSink sink;
    /** The latest undelivered report of each pod. */
    private final Map<String, Report> waiting = new ConcurrentHashMap<>();
    /** The last status delivered; removed with the pod. */
    private final Map<String, PodStatus> delivered = new ConcurrentHashMap<>();

    /** The last status computed; removed with the pod. */
    private final Map<String, PodStatus> actual = new ConcurrentHashMap<>();

    private final LocalPods localPods;
    private final Map<String, Sender> senders = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    StatusPublisher(PodStatusSink sink, LocalPods localPods) {
        this.localPods = localPods;
        this.sink = sink;
    }

    void publish(Pod pod, PodStatus status) {
        String uid = pod.getMetadata().getUid();
        actual.put(uid, status);
        localPods.update(pod, status);
        // During an outage, the status may return to the delivered one while another is still waiting.
        Report pending = waiting.get(uid);
        if ((pending != null || !Objects.equals(delivered.get(uid), status)) && !isLast(pending)) {
            enqueue(uid, new Report(pod, status, false));
        }
    }

    /** Publishes the status and then deletes the pod's object. */
    void conclude(Pod pod, PodStatus status) {
        enqueue(pod.getMetadata().getUid(), new Report(pod, status, true));
    }

    /** Waits until the statuses that were published so far are delivered, or the time is up. */
    void flush(Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        for (Sender sender : senders.values()) {
            var _ = sender.done.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
    }

    private static boolean isLast(@Nullable Report report) {
        return report != null && report.last();
    }

    Optional<PodStatus> actual(String uid) {
        return Optional.ofNullable(actual.get(uid));
    }

    /** Returns true if a status of the pod has been delivered, or rejected for another reason than an outage. */
    boolean isReported(String uid) {
        Sender sender = senders.get(uid);
        return delivered.containsKey(uid) || (sender != null && sender.isRejected);
    }

    /** Returns true while a pod is not ready, or its readiness is undelivered: until then, other nodes send it no traffic. */
    boolean hasStartingPods() {
        // This order misses no pod, because publish() records a status before it updates the local pods.
        return localPods.hasStartingPods()
                || actual.entrySet().stream()
                        .anyMatch(pod -> isReady(pod.getValue()) && !isReady(delivered.get(pod.getKey())));
    }

    private static boolean isReady(@Nullable PodStatus status) {
        Pod pod = new Pod();
        pod.setStatus(status);
        return PodState.isReady(pod);
    }

    void retryNow() {
        senders.values().forEach(sender -> sender.task.wake());
    }

    void forget(String uid) {
        actual.remove(uid);
        localPods.remove(uid);
        waiting.remove(uid);
        delivered.remove(uid);
    }

    private void enqueue(String uid, Report report) {
        waiting.put(uid, report);
        // Unlike computeIfAbsent, compute always waits for a sender that is removing itself.
        senders.compute(uid, (_, running) -> {
            if (running != null) {
                return running;
            }
            var sender = new Sender(PodRef.of(report.pod()));
            sender.task.start();
            return sender;
        });
        if (isClosed) {
            close();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        senders.values().forEach(sender -> sender.task.cancel());
    }

    /** Delivers the reports of one pod, and ends when none is waiting. */
    private final class Sender {
        private final String uid;
        private final PodFailureLog failureLog;
        private final BackgroundTask task;
        private final CountDownLatch done = new CountDownLatch(1);
        private int failures;
        private volatile boolean isRejected;

        Sender(PodRef pod) {
            this.uid = pod.uid();
            this.failureLog = new PodFailureLog(
                    pod, "failed to update a pod's status, retrying", "updated a pod's status after a failure");
            this.task = BackgroundTask.named("pod-status")
                    .subject(pod.namespace() + "/" + pod.name())
                    .every(() -> RETRY.after(failures))
                    .build(this::send);
        }

        private void send() {
            Report report = waiting.get(uid);
            if (report != null) {
                deliver(report);
            }
            if (senders.compute(uid, (_, sender) -> waiting.containsKey(uid) ? sender : null) == null) {
                task.cancel();
                done.countDown();
            }
        }

        private void deliver(Report report) {
            try {
                if (!Objects.equals(delivered.get(uid), report.status())) {
                    sink.publish(report.pod(), report.status());
                    delivered.put(uid, report.status());
                }
                if (report.last()) {
                    sink.delete(report.pod());
                }
                waiting.remove(uid, report);
                failures = 0;
                failureLog.succeeded();
            } catch (KubernetesClientException failure) {
                failures++;
                isRejected = !ApiOutage.isCauseOf(failure) && failure.getCode() != 409;
                failureLog.failed(failure);
            }
        }
    }
}
