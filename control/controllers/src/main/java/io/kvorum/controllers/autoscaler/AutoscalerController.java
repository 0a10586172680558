package io.kvorum.controllers.autoscaler;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.autoscaling.v2.CrossVersionObjectReference;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBehavior;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerCondition;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerSpec;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerStatus;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricSpec;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricStatus;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricStatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ApiErrors;
import io.kvorum.client.ConditionLists;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.OptionalFields;
import io.kvorum.controllers.ScaleTarget;
import io.kvorum.controllers.ScaleTarget.Scaled;
import io.kvorum.controllers.autoscaler.Metrics.Proposal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Scales the targets of HorizontalPodAutoscalers by their metrics. Reads autoscalers, the metrics APIs, pods and scales; writes scales
 * and the autoscalers' status.
 */
public final class AutoscalerController extends KeyedController {
    private final AutoscalerSettings settings;
    private final ControllerContext context;
    private final Informer<HorizontalPodAutoscaler> autoscalers;
    private final ScaleTarget targets;
    private final Metrics metrics;
    private final ScaledPods scaledPods = new ScaledPods();
    private final Map<ObjectKey, ScalingHistory> histories = new ConcurrentHashMap<>();

    public AutoscalerController(ControllerContext context, AutoscalerSettings settings) {
        super("horizontalpodautoscaler", 2);
        this.settings = settings;
        this.context = context;
        this.autoscalers = context.informers().of(HorizontalPodAutoscaler.class);
        this.targets = new ScaleTarget(context.api().client());
        this.metrics = new Metrics(new MetricsApi(context.api().client()), targets, settings);
        autoscalers.onChange((before, after) -> {
            if (before == null || after == null || !Objects.equals(before.getSpec(), after.getSpec())) {
                enqueue(ObjectKey.of(newest(before, after)));
            }
        });
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<HorizontalPodAutoscaler> found = autoscalers.find(key);
        if (found.isEmpty() || found.get().getMetadata().getDeletionTimestamp() != null) {
            histories.remove(key);
            scaledPods.forget(key);
            return Result.done();
        }
        HorizontalPodAutoscaler autoscaler = found.get();
        ScalingReport report =
                new ScalingReport(autoscaler.getStatus(), context.clock().instant());
        try {
            Scaled scaled = target(key.namespace(), autoscaler.getSpec().getScaleTargetRef());
            report.condition(
                    "AbleToScale",
                    true,
                    "SucceededGetScale",
                    "the HPA controller was able to get the target's current scale");
            scale(key, autoscaler, scaled, report);
        } catch (MetricUnavailable | KubernetesClientException e) {
            String message = "the HPA controller was unable to get the target's current scale: " + ApiErrors.message(e);
            report.condition("AbleToScale", false, "FailedGetScale", message);
            context.events().warning(autoscaler, "FailedGetScale", ApiErrors.message(e));
        }
        write(autoscaler, report);
        return Result.again(settings.syncPeriod());
    }

    private Scaled target(String namespace, CrossVersionObjectReference reference) {
        return targets.find(namespace, reference)
                .orElseThrow(() -> new MetricUnavailable(targets.groupResource(reference)
                        .map(resource -> "%s \"%s\" not found".formatted(resource, reference.getName()))
                        .orElseGet(() -> ScaleTarget.unknownKind(reference))));
    }

    private void scale(ObjectKey key, HorizontalPodAutoscaler autoscaler, Scaled scaled, ScalingReport report) {
        HorizontalPodAutoscalerSpec spec = autoscaler.getSpec();
        int least = OptionalFields.or(spec.getMinReplicas(), 1);
        int most = spec.getMaxReplicas();
        int current = scaled.wanted();
        int wanted = current;
        String reason = "";
        report.currentReplicas(current);
        report.metrics(List.of());
        if (current == 0 && least > 0) {
            report.condition(
                    "ScalingActive",
                    false,
                    "ScalingDisabled",
                    "scaling is disabled since the replica count of the target is zero");
        } else if (current > most) {
            wanted = most;
            reason = "Current number of replicas above Spec.MaxReplicas";
        } else if (current < least) {
            wanted = least;
            reason = "Current number of replicas below Spec.MinReplicas";
        } else {
            Proposal proposal;
            try {
                proposal = propose(autoscaler, workload(autoscaler, scaled, report), report);
            } catch (MetricUnavailable e) {
                context.events().warning(autoscaler, "FailedComputeMetricsReplicas", e.why());
                return;
            }
            wanted = bounded(key, spec, current, proposal.replicas(), report);
            reason = wanted > current ? proposal.name() + " above target" : "All metrics below target";
        }
        if (wanted == current || rescale(autoscaler, scaled, wanted, reason, report)) {
            report.desiredReplicas(wanted);
        }
    }

    /** @throws MetricUnavailable if the target has no selector, or another autoscaler selects its pods */
    private Metrics.Workload workload(HorizontalPodAutoscaler autoscaler, Scaled scaled, ScalingReport report) {
        ObjectKey key = ObjectKey.of(autoscaler);
        if (scaled.selector().isEmpty()) {
            report.condition("ScalingActive", false, "InvalidSelector", "the HPA target's scale is missing a selector");
            context.events().warning(autoscaler, "SelectorRequired", "selector is required");
            throw new MetricUnavailable("selector is required");
        }
        List<Pod> pods = context.api()
                .client()
                .pods()
                .inNamespace(key.namespace())
                .withLabelSelector(scaled.selector())
                .list()
                .getItems();
        List<String> selecting =
                scaledPods.select(key, pods.stream().map(ObjectKey::of).toList());
        if (selecting.size() > 1) {
            String message = "pods by selector %s are controlled by multiple HPAs: [%s]"
                    .formatted(scaled.selector(), String.join(" ", selecting));
            report.condition("ScalingActive", false, "AmbiguousSelector", message);
            context.events().warning(autoscaler, "AmbiguousSelector", message);
            throw new MetricUnavailable(message);
        }
        return new Metrics.Workload(
                key.namespace(),
                scaled,
                pods.stream()
                        .filter(pod -> !PodState.isDeleting(pod)
                                && !PodState.phase(pod).equals("Failed"))
                        .toList(),
                Tolerance.of(autoscaler.getSpec().getBehavior(), settings.tolerance()),
                context.clock().instant());
    }

    private record Failure(MetricSpec metric, String cause) {
        String reason() {
            return "FailedGet" + metric.getType() + "Metric";
        }
    }

    /**
     * The largest number that any metric proposes.
     *
     * @throws MetricUnavailable if a metric is unavailable and the others propose fewer replicas
     */
    private Proposal propose(HorizontalPodAutoscaler autoscaler, Metrics.Workload workload, ScalingReport report) {
        List<Proposal> proposals = new ArrayList<>();
        List<Failure> failures = new ArrayList<>();
        List<MetricStatus> statuses = new ArrayList<>();
        for (MetricSpec metric : autoscaler.getSpec().getMetrics()) {
            try {
                proposals.add(metrics.propose(metric, workload));
                statuses.add(proposals.getLast().status());
            } catch (MetricUnavailable e) {
                failures.add(new Failure(metric, e.why()));
                statuses.add(
                        new MetricStatusBuilder().withType("").build()); // kubectl pairs specs and statuses by position
                context.events().warning(autoscaler, failures.getLast().reason(), e.why());
            }
        }
        report.metrics(statuses);
        Optional<Proposal> largest = proposals.stream().max(Comparator.comparingInt(Proposal::replicas));
        if (!failures.isEmpty()
                && largest.filter(each -> each.replicas() >= workload.scaled().wanted())
                        .isEmpty()) {
            Failure first = failures.getFirst();
            report.condition(
                    "ScalingActive",
                    false,
                    first.reason(),
                    "the HPA was unable to compute the replica count: " + first.cause);
            throw new MetricUnavailable("invalid metrics (%d invalid out of %d), first error is: %s%s"
                    .formatted(failures.size(), statuses.size(), Metrics.failurePrefix(first.metric), first.cause));
        }
        Proposal proposal = largest.orElseThrow(() -> new MetricUnavailable("the autoscaler has no metrics"));
        report.condition(
                "ScalingActive",
                true,
                "ValidMetricFound",
                "the HPA was able to successfully calculate a replica count from " + proposal.name());
        return proposal;
    }

    private int bounded(
            ObjectKey key, HorizontalPodAutoscalerSpec spec, int current, int proposed, ScalingReport report) {
        HorizontalPodAutoscalerBehavior behavior = spec.getBehavior();
        ScalingHistory history =
                histories.computeIfAbsent(key, _ -> new ScalingHistory(settings.downscaleStabilization()));
        Instant now = context.clock().instant();
        ScalingHistory.Step step = behavior == null
                ? history.nextWithoutBehavior(current, proposed, now)
                : history.next(current, proposed, behavior.getScaleUp(), behavior.getScaleDown(), now);
        if (step.stabilized() > proposed) {
            report.condition(
                    "AbleToScale",
                    true,
                    "ScaleDownStabilized",
                    "recent recommendations were higher than current one, applying the highest recent recommendation");
        } else if (step.stabilized() < proposed) {
            report.condition(
                    "AbleToScale",
                    true,
                    "ScaleUpStabilized",
                    "recent recommendations were lower than current one, applying the lowest recent recommendation");
        } else {
            report.condition("AbleToScale", true, "ReadyForNewScale", "recommended size matches current size");
        }
        int least = OptionalFields.or(spec.getMinReplicas(), 1);
        int wanted = Math.min(Math.max(step.allowed(), least), spec.getMaxReplicas());
        ScalingLimit limit = ScalingLimit.of(step.stabilized(), wanted, least, spec.getMaxReplicas());
        report.condition("ScalingLimited", limit != ScalingLimit.NONE, limit.reason, limit.message);
        return wanted;
    }

    /** Writes the new scale; returns false if the API server rejects it. */
    private boolean rescale(
            HorizontalPodAutoscaler autoscaler, Scaled scaled, int wanted, String reason, ScalingReport report) {
        String change = "New size: %d; reason: %s".formatted(wanted, reason);
        try {
            targets.write(scaled, wanted);
        } catch (KubernetesClientException e) {
            report.condition(
                    "AbleToScale",
                    false,
                    "FailedUpdateScale",
                    "the HPA controller was unable to update the target scale: " + ApiErrors.message(e));
            context.events().warning(autoscaler, "FailedRescale", change + "; error: " + ApiErrors.message(e));
            return false;
        }
        Instant now = context.clock().instant();
        histories
                .computeIfAbsent(ObjectKey.of(autoscaler), _ -> new ScalingHistory(settings.downscaleStabilization()))
                .changed(scaled.wanted(), wanted, now);
        report.scaled(now);
        report.condition(
                "AbleToScale",
                true,
                "SucceededRescale",
                "the HPA controller was able to update the target scale to " + wanted);
        context.events().normal(autoscaler, "SuccessfulRescale", change);
        return true;
    }

    private void write(HorizontalPodAutoscaler autoscaler, ScalingReport report) {
        HorizontalPodAutoscalerStatus status =
                report.status(autoscaler.getMetadata().getGeneration());
        if (!status.equals(autoscaler.getStatus())) {
            context.api()
                    .changeStatus(
                            autoscaler,
                            live -> new HorizontalPodAutoscalerBuilder(live)
                                    .withNewStatusLike(status)
                                    .withConditions(ConditionLists.withOwned(
                                            live.getStatus() == null
                                                    ? List.of()
                                                    : live.getStatus().getConditions(),
                                            status.getConditions(),
                                            Set.of("AbleToScale", "ScalingActive", "ScalingLimited", "ScaledToZero"),
                                            HorizontalPodAutoscalerCondition::getType))
                                    .endStatus()
                                    .build());
        }
    }
}
