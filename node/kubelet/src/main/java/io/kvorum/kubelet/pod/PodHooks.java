package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.Lifecycle;
import io.fabric8.kubernetes.api.model.LifecycleHandler;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.cri.CriException;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.pod.state.Action;
import io.kvorum.kubelet.pod.state.ContainerRecord;
import io.kvorum.kubelet.pod.state.ContainerRecordUpdater;
import io.kvorum.kubelet.pod.state.ObservedContainer;
import io.kvorum.kubelet.pod.state.PodObservation;
import io.kvorum.kubelet.probe.CheckOutcome;
import io.kvorum.kubelet.probe.Checks;
import io.kvorum.model.task.Threads;
import io.kvorum.network.proxy.TrafficGate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one pod's postStart and preStop hooks, each on a separate thread. Used only by the pod worker's thread. */
final class PodHooks {
    private static final Logger LOG = LoggerFactory.getLogger(PodHooks.class);
    private static final Duration SHORTEST_GRACE = Duration.ofSeconds(2);

    private final PodWorkerContext environment;
    private final Checks checks;
    private final ContainerRecordUpdater news;

    /**
     * The threads of the preStop hooks by container ID, so that a hook runs once even if its container is stopped again with a shorter
     * grace period.
     */
    private final Map<String, Thread> preStopHooks = new HashMap<>();

    PodHooks(PodWorkerContext environment, Checks checks, ContainerRecordUpdater news) {
        this.environment = environment;
        this.checks = checks;
        this.news = news;
    }

    /** Runs the hook, if any, and then the callback on the pod worker's thread. Returns true if the hook is still running. */
    boolean postStart(Pod pod, Checks.Subject subject, Runnable then) {
        Optional<LifecycleHandler> hook = hook(subject, Lifecycle::getPostStart);
        if (hook.isEmpty()) {
            then.run();
            return false;
        }
        String name = subject.container().getName();
        Threads.start("poststart-" + name, () -> {
            boolean hasSucceeded = false;
            try {
                hasSucceeded = succeeds(pod, hook.get(), subject, Optional.empty());
            } finally {
                if (hasSucceeded) {
                    news.about(subject.containerId(), name, old -> {
                        then.run();
                        return old.withBeginning(false);
                    });
                } else {
                    environment.events().warning(pod, Optional.of(name), "FailedPostStartHook", "PostStartHook failed");
                    ContainerRecord.Failure failure =
                            new ContainerRecord.Failure("FailedPostStartHook", Optional.empty());
                    news.about(subject.containerId(), name, old -> old.withFailure(failure));
                }
            }
        });
        return true;
    }

    private static Optional<LifecycleHandler> hook(
            Checks.Subject subject, Function<Lifecycle, LifecycleHandler> which) {
        return Optional.ofNullable(subject.container().getLifecycle()).map(which);
    }

    /**
     * Runs a hook and returns true if it succeeds. The hook's output may contain secrets, so the output goes to the kubelet's log and
     * not into an event.
     */
    private boolean succeeds(Pod pod, LifecycleHandler hook, Checks.Subject subject, Optional<Duration> limit) {
        String name = subject.container().getName();
        try {
            CheckOutcome outcome = checks.run(hook, subject, limit);
            if (!outcome.healthy()) {
                LOG.atWarn()
                        .addKeyValue("pod", PodRef.of(pod).fullName())
                        .addKeyValue("container", name)
                        .addKeyValue("why", outcome.message())
                        .log("lifecycle hook failed");
            }
            return outcome.healthy();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Starts the container's preStop hook, unless it has none or it was started before. */
    void beginPreStop(Pod pod, Checks.Subject subject, Duration grace) {
        String name = subject.container().getName();
        hook(subject, Lifecycle::getPreStop)
                .filter(_ -> !grace.isZero())
                .ifPresent(hook -> preStopHooks.computeIfAbsent(
                        subject.containerId(),
                        _ -> Threads.start("prestop-" + name, () -> {
                            if (!succeeds(pod, hook, subject, Optional.of(grace))) {
                                environment
                                        .events()
                                        .warning(pod, Optional.of(name), "FailedPreStopHook", "PreStopHook failed");
                            }
                        })));
    }

    void forgetAllBut(PodObservation observed) {
        preStopHooks
                .keySet()
                .removeIf(id -> observed.containers().stream()
                        .noneMatch(each -> each.id().equals(id) && each.mayRun()));
    }

    /** Waits for the preStop hook and, in a drain, for the traffic to move. Then stops the container with the rest of the grace period. */
    void stop(Pod pod, Action.StopContainer stop, Optional<Checks.Subject> subject) {
        ObservedContainer target = stop.container();
        String name = target.name();
        subject.ifPresent(about -> beginPreStop(pod, about, stop.grace()));
        Thread hook = preStopHooks.get(target.id());
        Threads.start("stop-" + name, () -> {
            try {
                Instant start = environment.clock().instant();
                Duration move = environment.hasTrafficToMove().test(pod)
                        ? Collections.min(
                                List.of(TrafficGate.MOVE_TIME, stop.grace().dividedBy(2)))
                        : Duration.ZERO;
                Thread.sleep(move);
                if (hook != null) {
                    var _ = hook.join(stop.grace().minus(move));
                }
                Duration left = stop.grace()
                        .minus(Duration.between(start, environment.clock().instant()));
                boolean tooShort =
                        left.compareTo(SHORTEST_GRACE) < 0 && !stop.grace().isZero();
                environment.cri().stopContainer(target.id(), tooShort ? SHORTEST_GRACE : notNegative(left));
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            } catch (CriException failure) {
                LOG.atWarn()
                        .addKeyValue("container", name)
                        .addKeyValue("why", failure.getMessage())
                        .log("failed to stop a container");
            } finally {
                news.send(name, old -> old.withStopping(Optional.empty()));
            }
        });
    }

    private static Duration notNegative(Duration time) {
        return time.isNegative() ? Duration.ZERO : time;
    }
}
