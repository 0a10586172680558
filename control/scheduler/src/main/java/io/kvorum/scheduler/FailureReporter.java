package io.kvorum.scheduler;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.objects.DisruptionTarget;
import io.kvorum.client.objects.PodState;
import io.kvorum.model.task.Threads;
import io.kvorum.scheduler.state.PodInfo;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the outcome of a failed attempt: the FailedScheduling event, the deletion of preemption victims and the PodScheduled
 * condition. A few threads write; a newer report replaces the waiting one of its pod, so the backlog is bounded by the number of
 * pending pods. Thread-safe.
 */
final class FailureReporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FailureReporter.class);
    private static final int MAX_WRITERS = 16;

    /**
     * The outcome for one pod.
     *
     * @param victims the pods to delete from the nominated node
     */
    record Report(Pod pod, String reason, String message, Optional<String> nominatedNode, List<Pod> victims) {
        static Report unschedulable(Pod pod, String message, Optional<String> nominatedNode, List<Pod> victims) {
            return new Report(pod, "Unschedulable", message, nominatedNode, victims);
        }

        /**
         * Returns the report for a pod whose binding failed although a node was found. Autoscalers do not add a node in response to such
         * a report.
         */
        static Report error(Pod pod, String message) {
            return new Report(pod, "SchedulerError", message, Optional.empty(), List.of());
        }
    }

    private final ObjectApi api;
    private final EventRecorder events;
    private final String schedulerName;
    private final InstantSource clock;
    private final Consumer<Pod> onFailure;
    private final LinkedHashMap<String, Report> waiting = new LinkedHashMap<>();
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(Threads.virtual("scheduling-failure"));
    private int writers;

    /** @param onFailure called on any thread for a pod whose report could not be written */
    FailureReporter(
            ObjectApi api, EventRecorder events, String schedulerName, InstantSource clock, Consumer<Pod> onFailure) {
        this.api = api;
        this.events = events;
        this.schedulerName = schedulerName;
        this.clock = clock;
        this.onFailure = onFailure;
    }

    /** Queues a report. Reports with a preemption are written before the others. */
    synchronized void report(Report report) {
        if (report.victims.isEmpty()) {
            waiting.put(report.pod.getMetadata().getUid(), report);
        } else {
            waiting.putFirst(report.pod.getMetadata().getUid(), report);
        }
        if (writers < MAX_WRITERS) {
            threads.execute(this::writeAll);
            writers++;
        }
    }

    /** Drops the waiting report of a pod that has found a node. */
    synchronized void cancel(String uid) {
        waiting.remove(uid);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    private synchronized @Nullable Report next() {
        if (waiting.isEmpty() || threads.isShutdown()) {
            writers--;
            return null;
        }
        return waiting.pollFirstEntry().getValue();
    }

    private void writeAll() {
        for (Report report = next(); report != null; report = next()) {
            try {
                events.record(
                        report.pod,
                        EventRecorder.WARNING,
                        "FailedScheduling",
                        new EventRecorder.Action("Scheduling"),
                        report.message);
                preempt(report);
                markUnschedulable(report);
            } catch (RuntimeException e) { // top-level handler of the thread: the pod is scheduled again
                if (!threads.isShutdown()) {
                    LOG.atDebug()
                            .addKeyValue("pod", ObjectKey.of(report.pod))
                            .setCause(e)
                            .log("failed to report a scheduling failure");
                    onFailure.accept(report.pod);
                }
            }
        }
    }

    private void preempt(Report report) {
        if (report.victims.isEmpty()) {
            return;
        }
        String node = report.nominatedNode.orElseThrow();
        LOG.atInfo()
                .addKeyValue("pod", ObjectKey.of(report.pod))
                .addKeyValue("node", node)
                .addKeyValue(
                        "victims",
                        report.victims.stream()
                                .map(victim -> ObjectKey.of(victim).toString())
                                .collect(Collectors.joining(" ")))
                .log("preempting pods of lower priority");
        for (Pod victim : report.victims) {
            if (!PodState.isDeleting(victim)) {
                events.record(
                        victim,
                        EventRecorder.NORMAL,
                        "Preempted",
                        new EventRecorder.Action("Preempting", EventRecorder.reference(report.pod)),
                        "Preempted by pod " + report.pod.getMetadata().getUid() + " on node " + node);
                String message = schedulerName + ": preempting to accommodate a higher priority pod";
                new DisruptionTarget("PreemptionByScheduler", message).mark(api, victim, clock.instant());
                api.delete(victim, ObjectApi.Dependents.BACKGROUND);
            }
        }
    }

    private void markUnschedulable(Report report) {
        Pod pod = report.pod;
        Optional<PodCondition> before =
                PodState.condition(pod, "PodScheduled").filter(condition -> "False".equals(condition.getStatus()));
        boolean isKnown = before.filter(condition -> report.message.equals(condition.getMessage())
                        && Objects.equals(
                                condition.getObservedGeneration(),
                                pod.getMetadata().getGeneration()))
                .isPresent();
        if (isKnown && report.nominatedNode.equals(PodInfo.of(pod).nominatedNode())) {
            return;
        }
        PodCondition condition = new PodCondition();
        condition.setType("PodScheduled");
        condition.setStatus("False");
        condition.setObservedGeneration(pod.getMetadata().getGeneration());
        condition.setReason(report.reason);
        condition.setMessage(report.message);
        condition.setLastTransitionTime(before.map(PodCondition::getLastTransitionTime)
                .orElseGet(() -> clock.instant().truncatedTo(ChronoUnit.SECONDS).toString()));
        api.changeStatus(
                pod, live -> PodState.isScheduled(live) ? live : withCondition(live, condition, report.nominatedNode));
    }

    /** Copies only the status, because a builder would copy the whole pod. */
    private static Pod withCondition(Pod pod, PodCondition condition, Optional<String> nominatedNode) {
        PodStatus status = pod.getStatus() == null
                ? new PodStatus()
                : pod.getStatus().edit().build();
        List<PodCondition> conditions = new ArrayList<>(status.getConditions());
        conditions.removeIf(other -> condition.getType().equals(other.getType()));
        conditions.add(condition);
        status.setConditions(conditions);
        status.setNominatedNodeName(nominatedNode.orElse(null));
        return new Pod(pod.getApiVersion(), pod.getKind(), pod.getMetadata(), pod.getSpec(), status);
    }
}
