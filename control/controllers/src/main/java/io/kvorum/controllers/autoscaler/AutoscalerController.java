package io.kvorum.controllers.autoscaler;

import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBehavior;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerSpec;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerStatus;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricSpec;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ApiErrors;
import io.kvorum.client.Informer;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.ScaleTarget;
import io.kvorum.controllers.ScaleTarget.Scaled;
import io.kvorum.controllers.Values;
import io.kvorum.controllers.autoscaler.Metrics.Proposal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Scales what HorizontalPodAutoscalers name by their metrics. Reads autoscalers, the API servers that measure, pods and scales;
 * writes scales and the autoscalers' status.
 */
public final class AutoscalerController extends KeyedController {
    private static final Duration PERIOD = Duration.ofSeconds(15);

    private final ControllerContext context;
    private final Informer<HorizontalPodAutoscaler> autoscalers;
    private final ScaleTarget targets;
    private final Metrics metrics;
    private final Map<ObjectKey, ScalingHistory> histories = new ConcurrentHashMap<>();

    public AutoscalerController(ControllerContext context) {
        super("horizontalpodautoscaler", 2);
        this.context = context;
        this.autoscalers = context.informers().of(HorizontalPodAutoscaler.class);
        this.targets = new ScaleTarget(context.api().client());
        this.metrics = new Metrics(new MetricsApi(context.api().client()), targets);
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
            return Result.done();
        }
        HorizontalPodAutoscaler autoscaler = found.get();
        ScalingReport report =
                new ScalingReport(autoscaler.getStatus(), context.clock().instant());
        try {
            Scaled scaled = targets.find(key.namespace(), autoscaler.getSpec().getScaleTargetRef())
                    .orElseThrow(() -> new MetricUnavailable("%s \"%s\" not found or not scalable"
                            .formatted(
                                    autoscaler.getSpec().getScaleTargetRef().getKind(),
                                    autoscaler.getSpec().getScaleTargetRef().getName())));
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
        return Result.again(PERIOD);
    }

    private void scale(ObjectKey key, HorizontalPodAutoscaler autoscaler, Scaled scaled, ScalingReport report) {
        HorizontalPodAutoscalerSpec spec = autoscaler.getSpec();
        int least = Values.or(spec.getMinReplicas(), 1);
        int most = spec.getMaxReplicas();
        int current = scaled.wanted();
        int wanted = current;
        String reason = "";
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
            Optional<Proposal> proposal = propose(key, autoscaler, scaled, report);
            if (proposal.isPresent()) {
                wanted = bounded(key, spec, current, proposal.get().replicas(), report);
                reason = wanted > current ? proposal.get().name() + " above target" : "All metrics below target";
            }
        }
        report.replicas(scaled.present(), wanted);
        if (wanted != current) {
            rescale(key, autoscaler, scaled, wanted, reason, report);
        }
    }

    /** The largest number that any metric asks for; none when one of them is silent that might have kept it from shrinking. */
    private Optional<Proposal> propose(
            ObjectKey key, HorizontalPodAutoscaler autoscaler, Scaled scaled, ScalingReport report) {
        List<Proposal> proposals = new ArrayList<>();
        String trouble = "";
        String source = "";
        for (MetricSpec metric : autoscaler.getSpec().getMetrics()) {
            try {
                proposals.add(metrics.propose(
                        key.namespace(), metric, scaled, context.clock().instant()));
            } catch (MetricUnavailable e) {
                trouble = trouble.isEmpty() ? e.why() : trouble;
                source = source.isEmpty() ? metric.getType() : source;
            }
        }
        report.metrics(proposals.stream().map(Proposal::status).toList());
        Optional<Proposal> largest = proposals.stream().max(Comparator.comparingInt(Proposal::replicas));
        boolean isShrinking =
                largest.filter(each -> each.replicas() >= scaled.wanted()).isEmpty();
        if (!trouble.isEmpty() && isShrinking) {
            String what = "FailedGet" + source + "Metric";
            report.condition(
                    "ScalingActive", false, what, "the HPA was unable to compute the replica count: " + trouble);
            context.events().warning(autoscaler, what, trouble);
            return Optional.empty();
        }
        largest.ifPresent(each -> report.condition(
                "ScalingActive",
                true,
                "ValidMetricFound",
                "the HPA was able to successfully calculate a replica count from " + each.name()));
        return largest;
    }

    private int bounded(
            ObjectKey key, HorizontalPodAutoscalerSpec spec, int current, int proposed, ScalingReport report) {
        HorizontalPodAutoscalerBehavior behavior = spec.getBehavior();
        ScalingHistory history = histories.computeIfAbsent(key, fresh -> new ScalingHistory());
        int allowed = history.allowed(
                current,
                proposed,
                behavior == null ? null : behavior.getScaleUp(),
                behavior == null ? null : behavior.getScaleDown(),
                context.clock().instant());
        int least = Values.or(spec.getMinReplicas(), 1);
        int wanted = Math.min(Math.max(allowed, least), spec.getMaxReplicas());
        if (proposed > spec.getMaxReplicas()) {
            report.condition(
                    "ScalingLimited",
                    true,
                    "TooManyReplicas",
                    "the desired replica count is more than the maximum replica count");
        } else if (proposed < least) {
            report.condition(
                    "ScalingLimited",
                    true,
                    "TooFewReplicas",
                    "the desired replica count is less than the minimum replica count");
        } else {
            report.condition(
                    "ScalingLimited", false, "DesiredWithinRange", "the desired count is within the acceptable range");
        }
        return wanted;
    }

    private void rescale(
            ObjectKey key,
            HorizontalPodAutoscaler autoscaler,
            Scaled scaled,
            int wanted,
            String reason,
            ScalingReport report) {
        targets.write(scaled, wanted);
        Instant now = context.clock().instant();
        histories.computeIfAbsent(key, fresh -> new ScalingHistory()).changed(scaled.wanted(), wanted, now);
        report.scaled(now);
        report.condition(
                "AbleToScale",
                true,
                "SucceededRescale",
                "the HPA controller was able to update the target scale to " + wanted);
        context.events().normal(autoscaler, "SuccessfulRescale", "New size: %d; reason: %s".formatted(wanted, reason));
    }

    private void write(HorizontalPodAutoscaler autoscaler, ScalingReport report) {
        HorizontalPodAutoscalerStatus status =
                report.status(autoscaler.getMetadata().getGeneration());
        if (!status.equals(autoscaler.getStatus())) {
            context.api()
                    .changeStatus(
                            HorizontalPodAutoscaler.class,
                            ObjectKey.of(autoscaler),
                            live -> new HorizontalPodAutoscalerBuilder(live)
                                    .withStatus(status)
                                    .build());
        }
    }
}
