package io.kvorum.kubelet.probe;

import io.fabric8.kubernetes.api.model.Probe;
import io.kvorum.model.TimerGrid;
import io.kvorum.model.task.BackgroundTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs the probes of one container, each on a separate thread, until {@link #close}. Liveness and readiness probes wait until the
 * startup probe has succeeded.
 */
public final class ContainerProbes implements AutoCloseable {
    /** Called on the probes' threads; must not block for long. */
    public interface Listener {
        void started();

        void ready(boolean ready);

        /** Reports that the container must be restarted. {@code kind} is {@code liveness} or {@code startup}. */
        void failed(String kind, Optional<Duration> grace);

        /** One check has finished; {@code kind} may also be {@code readiness}. */
        void checked(String kind, boolean isHealthy);

        /** Reports a single failed check, for the Unhealthy event. */
        void unhealthy(String message);

        /** A check succeeded with a warning, for the ProbeWarning event. */
        void warning(String message);

        /** Returns true if a backup has frozen the container at any time since this one. */
        default boolean wasPausedSince(long nanos) {
            return false;
        }
    }

    private static final String STARTUP = "startup";
    private static final String READINESS = "readiness";
    private static final String LIVENESS = "liveness";

    private final String podName;
    private final Checks checks;
    private final Checks.Subject subject;
    private final Listener listener;
    private final long startNanos = System.nanoTime();
    private final List<BackgroundTask> tasks = new ArrayList<>();
    private volatile boolean isTerminating;
    private volatile boolean closed;

    /** @param podName the pod's namespace and name, for health reports */
    public ContainerProbes(String podName, Checks checks, Checks.Subject subject, Listener listener) {
        this.podName = podName;
        this.checks = checks;
        this.subject = subject;
        this.listener = listener;
    }

    /** Starts the probes. {@code alreadyStarted} is true for a container that passed its startup probe before the kubelet restarted. */
    public void begin(boolean alreadyStarted) {
        Probe startup = subject.container().getStartupProbe();
        if (startup == null || alreadyStarted) {
            started();
        } else {
            spawn(STARTUP, startup, isHealthy -> {
                if (isHealthy) {
                    started();
                } else {
                    listener.failed(STARTUP, graceOf(startup));
                }
                return false;
            });
        }
    }

    /** Stops the liveness and startup probes. */
    public void keepOnlyReadiness() {
        isTerminating = true;
    }

    private void started() {
        listener.started();
        Probe readiness = subject.container().getReadinessProbe();
        if (readiness == null) {
            listener.ready(true);
        } else {
            spawn(READINESS, readiness, isHealthy -> {
                listener.ready(isHealthy);
                return true;
            });
        }
        Probe liveness = subject.container().getLivenessProbe();
        if (liveness != null) {
            spawn(LIVENESS, liveness, isHealthy -> {
                if (!isHealthy) {
                    listener.failed(LIVENESS, graceOf(liveness));
                }
                return isHealthy;
            });
        }
    }

    private static Optional<Duration> graceOf(Probe probe) {
        return Optional.ofNullable(probe.getTerminationGracePeriodSeconds()).map(Duration::ofSeconds);
    }

    /** Handles a reached threshold; returns false to stop the probe. */
    private interface Verdict {
        boolean reached(boolean isHealthy);
    }

    private synchronized void spawn(String kind, Probe probe, Verdict verdict) {
        if (!closed) {
            BackgroundTask task = new Prober(kind, probe, verdict).task;
            tasks.add(task);
            task.start();
        }
    }

    /** Runs one probe periodically. Its fields belong to its task's thread. */
    private final class Prober {
        private final String kind;
        private final Probe probe;
        private final Verdict verdict;
        private final Duration period;
        private final ProbeThresholds thresholds;
        private final BackgroundTask task;
        private boolean ignoresFailure;
        private int failuresWithoutEvent;
        private long dueNanos;

        Prober(String kind, Probe probe, Verdict verdict) {
            this.kind = kind;
            this.probe = probe;
            this.verdict = verdict;
            this.period = Duration.ofSeconds(atLeastOne(probe.getPeriodSeconds(), 10));
            this.thresholds = new ProbeThresholds(
                    atLeastOne(probe.getSuccessThreshold(), 1), atLeastOne(probe.getFailureThreshold(), 3));
            Duration delay = Duration.ofSeconds(Objects.requireNonNullElse(probe.getInitialDelaySeconds(), 0));
            // Upstream runs the first check up to one period after the container's start, so an earlier failure must
            // not kill the container.
            this.ignoresFailure = !kind.equals(READINESS) && delay.isZero();
            // A system component that is starting normally must not cause Warning events.
            boolean isSystemStartup = kind.equals(STARTUP) && podName.startsWith("kube-system/");
            this.failuresWithoutEvent = isSystemStartup ? atLeastOne(probe.getFailureThreshold(), 3) / 10 : 0;
            this.dueNanos = startNanos + delay.toNanos();
            this.task = BackgroundTask.named(kind + "-probe")
                    .subject(podName + "/" + subject.container().getName())
                    .after(untilDue())
                    .every(this::untilDue)
                    .deadline(Duration.ofMinutes(5).plusSeconds(atLeastOne(probe.getTimeoutSeconds(), 1)))
                    .backoff(Duration.ofSeconds(1), period)
                    .build(this::check);
        }

        private Duration untilDue() {
            return Duration.ofNanos(Math.max(0, dueNanos - System.nanoTime()));
        }

        private void check() {
            long beginNanos = System.nanoTime();
            dueNanos = beginNanos + period.toNanos();
            if (isOver(kind)) {
                task.cancel();
                return;
            }
            if (listener.wasPausedSince(beginNanos)) {
                return;
            }
            Duration aligned = TimerGrid.align(period);
            CheckOutcome outcome = checks.run(probe, subject);
            // A failing container gets its whole period. Commands that start together could time out on a slow host.
            if (outcome.healthy() && probe.getExec() == null) {
                dueNanos = beginNanos + aligned.toNanos();
            }
            if (!listener.wasPausedSince(beginNanos) && !handle(outcome)) {
                task.cancel();
            }
        }

        /** Returns false to stop the probe. */
        private boolean handle(CheckOutcome outcome) {
            if (isOver(kind)) {
                return false;
            }
            boolean isIgnored = ignoresFailure && !outcome.healthy();
            ignoresFailure = false;
            if (isIgnored) {
                return true;
            }
            if (failuresWithoutEvent > 0 && outcome.result() == CheckOutcome.Result.FAILURE) {
                failuresWithoutEvent--;
                listener.checked(kind, false);
            } else {
                report(kind, outcome);
            }
            return !thresholds.changesState(outcome) || verdict.reached(outcome.healthy());
        }
    }

    private boolean isOver(String kind) {
        return closed || (isTerminating && !kind.equals(READINESS));
    }

    private void report(String kind, CheckOutcome outcome) {
        String probe = Character.toUpperCase(kind.charAt(0)) + kind.substring(1) + " probe ";
        switch (outcome.result()) {
            case UNKNOWN -> listener.unhealthy(probe + "errored and resulted in unknown state: " + outcome.message());
            case FAILURE -> {
                listener.checked(kind, false);
                listener.unhealthy(probe + "failed: " + outcome.message());
            }
            case SUCCESS -> {
                listener.checked(kind, true);
                if (!outcome.message().isEmpty()) {
                    listener.warning(probe + "warning: " + outcome.message());
                }
            }
        }
    }

    private static int atLeastOne(@Nullable Integer value, int usual) {
        return value == null || value < 1 ? usual : value;
    }

    @Override
    public synchronized void close() {
        closed = true;
        tasks.forEach(BackgroundTask::cancel);
    }
}
