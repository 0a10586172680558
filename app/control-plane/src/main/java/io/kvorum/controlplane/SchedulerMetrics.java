package io.kvorum.controlplane;

import io.kvorum.scheduler.PendingPods;
import io.kvorum.scheduler.SchedulerObserver;
import io.kvorum.scheduler.SchedulingAttempt;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.function.Supplier;

/** Upstream's scheduler metrics. One instance serves the schedulers of successive leadership terms. Thread-safe. */
final class SchedulerMetrics implements SchedulerObserver {
    private static final String SCHEDULED = "scheduled";
    private static final String UNSCHEDULABLE = "unschedulable";
    private static final String ERROR = "error";
    /** Higher numbers of attempts share one label value. */
    private static final int MAX_ATTEMPTS_LABEL = 15;

    private final String profile;
    private final Counter attempts;
    private final Histogram attemptDurations;
    private final Histogram algorithmDurations;
    private final Histogram podDurations;
    private final Histogram podAttempts;
    private final Counter preemptionAttempts;
    private final Histogram preemptionVictims;
    private volatile Supplier<PendingPods> pending = () -> PendingPods.NONE;

    /** @param profile the scheduler's name */
    SchedulerMetrics(PrometheusRegistry registry, String profile) {
        this.profile = profile;
        this.attempts = counter("scheduler_schedule_attempts_total", "Attempts to schedule a pod, by result.")
                .labelNames("profile", "result")
                .register(registry);
        this.attemptDurations = histogram(
                        "scheduler_scheduling_attempt_duration_seconds",
                        "Duration of an attempt to schedule a pod, including the binding.",
                        0.001,
                        15)
                .labelNames("profile", "result")
                .register(registry);
        this.algorithmDurations = histogram(
                        "scheduler_scheduling_algorithm_duration_seconds",
                        "Time to filter and score the nodes for a pod.",
                        0.001,
                        15)
                .register(registry);
        this.podDurations = histogram(
                        "scheduler_pod_scheduling_sli_duration_seconds",
                        "Time from a pod's entry into the scheduling queue to its binding, by number of attempts.",
                        0.01,
                        20)
                .labelNames("attempts")
                .register(registry);
        this.podAttempts = histogram("scheduler_pod_scheduling_attempts", "Attempts that a scheduled pod needed.", 1, 5)
                .register(registry);
        this.preemptionAttempts = counter("scheduler_preemption_attempts_total", "Searches for pods to preempt.")
                .register(registry);
        this.preemptionVictims = histogram(
                        "scheduler_preemption_victims", "Pods selected for deletion by one preemption.", 1, 7)
                .register(registry);
        GaugeWithCallback.builder()
                .name("scheduler_pending_pods")
                .help("Pods that wait for a node, by queue: active, backoff, unschedulable or gated.")
                .labelNames("queue")
                .callback(this::samplePending)
                .register(registry);
        // rate() needs a sample of 0 to see the first attempt
        for (String result : List.of(SCHEDULED, UNSCHEDULABLE, ERROR)) {
            attempts.initLabelValues(profile, result);
            attemptDurations.initLabelValues(profile, result);
        }
        podDurations.initLabelValues("1");
    }

    @Override
    public void started(Supplier<PendingPods> source) {
        pending = source;
    }

    @Override
    public void stopped() {
        pending = () -> PendingPods.NONE;
    }

    @Override
    public void decided(SchedulingAttempt attempt) {
        algorithmDurations.observe(secondsSince(attempt.startNanos()));
    }

    @Override
    public void scheduled(SchedulingAttempt attempt) {
        int number = attempt.number();
        podAttempts.observe(number);
        podDurations
                .labelValues(number < MAX_ATTEMPTS_LABEL ? Integer.toString(number) : MAX_ATTEMPTS_LABEL + "+")
                .observe(secondsSince(attempt.queuedNanos()));
        ended(attempt, SCHEDULED);
    }

    @Override
    public void unschedulable(SchedulingAttempt attempt) {
        ended(attempt, UNSCHEDULABLE);
    }

    @Override
    public void failed(SchedulingAttempt attempt) {
        ended(attempt, ERROR);
    }

    @Override
    public void preemptionTried(int victims) {
        preemptionAttempts.inc();
        if (victims > 0) {
            preemptionVictims.observe(victims);
        }
    }

    private void ended(SchedulingAttempt attempt, String result) {
        attemptDurations.labelValues(profile, result).observe(secondsSince(attempt.startNanos()));
        attempts.labelValues(profile, result).inc();
    }

    private void samplePending(GaugeWithCallback.Callback samples) {
        PendingPods counts = pending.get();
        samples.call(counts.active(), "active");
        samples.call(counts.backoff(), "backoff");
        samples.call(counts.unschedulable(), UNSCHEDULABLE);
        samples.call(counts.gated(), "gated");
    }

    private static Counter.Builder counter(String name, String help) {
        return Counter.builder().name(name).help(help).withoutExemplars();
    }

    /** Each bucket's bound is twice that of the previous one. */
    private static Histogram.Builder histogram(String name, String help, double firstBound, int buckets) {
        return Histogram.builder()
                .name(name)
                .help(help)
                .classicOnly()
                .classicExponentialUpperBounds(firstBound, 2, buckets)
                .withoutExemplars();
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
