package io.kvorum.controllers.autoscaler;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.autoscaling.v2.ContainerResourceMetricStatus;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricSpec;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricStatus;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricStatusBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricTarget;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricValueStatus;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricValueStatusBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.ResourceMetricStatus;
import io.kvorum.client.PodState;
import io.kvorum.controllers.ScaleTarget;
import io.kvorum.controllers.ScaleTarget.Scaled;
import io.kvorum.controllers.Values;
import io.kvorum.controllers.autoscaler.MetricsApi.Sample;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/** How many replicas each metric of an autoscaler asks for. Safe from any thread. */
final class Metrics {
    private static final double TOLERANCE = 0.1;
    /** While a container starts it may need more than it ever will again. */
    private static final Duration START = Duration.ofMinutes(5);

    private static final Duration FIRST_READINESS = Duration.ofSeconds(30);

    /** What a metric asks for, how it stands, and its name for people. */
    record Proposal(int replicas, MetricStatus status, String name) {}

    private final MetricsApi api;
    private final ScaleTarget targets;

    Metrics(MetricsApi api, ScaleTarget targets) {
        this.api = api;
        this.targets = targets;
    }

    /** @throws MetricUnavailable when the metric says nothing now */
    Proposal propose(String namespace, MetricSpec metric, Scaled scaled, Instant now) {
        return switch (metric.getType()) {
            case "Resource" ->
                ofResource(
                        namespace,
                        metric.getResource().getName(),
                        "",
                        metric.getResource().getTarget(),
                        scaled,
                        now);
            case "ContainerResource" ->
                ofResource(
                        namespace,
                        metric.getContainerResource().getName(),
                        metric.getContainerResource().getContainer(),
                        metric.getContainerResource().getTarget(),
                        scaled,
                        now);
            case "Pods" -> ofPods(namespace, metric, scaled);
            case "Object" -> {
                var source = metric.getObject();
                String resource = targets.groupResource(source.getDescribedObject())
                        .orElseThrow(() -> new MetricUnavailable("no resource of kind "
                                + source.getDescribedObject().getKind()));
                double value = api.ofObject(
                        namespace, resource, source.getDescribedObject().getName(), source.getMetric());
                MetricStatus status = new MetricStatusBuilder()
                        .withType("Object")
                        .withNewObject()
                        .withMetric(source.getMetric())
                        .withDescribedObject(source.getDescribedObject())
                        .withCurrent(total(source.getTarget(), value, scaled))
                        .endObject()
                        .build();
                yield new Proposal(
                        replicas(source.getTarget(), value, namespace, scaled),
                        status,
                        source.getDescribedObject().getKind() + " metric "
                                + source.getMetric().getName());
            }
            case "External" -> {
                var source = metric.getExternal();
                double value = api.external(namespace, source.getMetric());
                MetricStatus status = new MetricStatusBuilder()
                        .withType("External")
                        .withNewExternal()
                        .withMetric(source.getMetric())
                        .withCurrent(total(source.getTarget(), value, scaled))
                        .endExternal()
                        .build();
                yield new Proposal(
                        replicas(source.getTarget(), value, namespace, scaled),
                        status,
                        "external metric " + source.getMetric().getName());
            }
            default -> throw new MetricUnavailable("unknown metric source type \"%s\"".formatted(metric.getType()));
        };
    }

    private List<Pod> pods(String namespace, Scaled scaled) {
        if (scaled.selector().isEmpty()) {
            throw new MetricUnavailable("selector is required: the target's scale names none");
        }
        return api
                .client()
                .pods()
                .inNamespace(namespace)
                .withLabelSelector(scaled.selector())
                .list()
                .getItems()
                .stream()
                .filter(pod -> !PodState.isDeleting(pod) && !PodState.phase(pod).equals("Failed"))
                .toList();
    }

    private Proposal ofResource(
            String namespace, String resource, String container, MetricTarget target, Scaled scaled, Instant now) {
        List<Pod> pods = pods(namespace, scaled);
        Map<String, Sample> samples = api.ofResource(namespace, scaled.selector(), resource, container);
        boolean isUtilization = target.getAverageUtilization() != null;
        List<PodUse> uses = new ArrayList<>();
        double used = 0;
        double requested = 0;
        int known = 0;
        for (Pod pod : pods) {
            Optional<Sample> sample =
                    Optional.ofNullable(samples.get(pod.getMetadata().getName()));
            double request = isUtilization ? request(pod, resource, container) : 0;
            double wanted =
                    isUtilization ? request * target.getAverageUtilization() / 100 : amount(target.getAverageValue());
            PodUse use = use(pod, sample, wanted, !resource.equals("cpu") || isSettled(pod, sample, now));
            uses.add(use);
            if (use.isSettled() && use.used().isPresent()) {
                used += use.used().getAsDouble();
                requested += request;
                known++;
            }
        }
        int replicas = PodUse.replicas(uses, scaled.wanted(), TOLERANCE);
        MetricValueStatus current = new MetricValueStatusBuilder()
                .withAverageValue(quantity(used / known))
                .withAverageUtilization(isUtilization ? (int) (used * 100 / requested) : null)
                .build();
        MetricStatusBuilder status = new MetricStatusBuilder();
        if (container.isEmpty()) {
            status.withType("Resource").withResource(new ResourceMetricStatus(current, resource));
        } else {
            status.withType("ContainerResource")
                    .withContainerResource(new ContainerResourceMetricStatus(container, current, resource));
        }
        String name = resource + (container.isEmpty() ? "" : " container") + " resource"
                + (isUtilization ? " utilization (percentage of request)" : "");
        return new Proposal(replicas, status.build(), name);
    }

    /** A pod that is not there yet uses nothing, and says nothing. */
    private static PodUse use(Pod pod, Optional<Sample> sample, double wanted, boolean isSettled) {
        return PodState.phase(pod).equals("Pending")
                ? new PodUse(OptionalDouble.of(0), wanted, false)
                : new PodUse(
                        sample.map(each -> OptionalDouble.of(each.value())).orElse(OptionalDouble.empty()),
                        wanted,
                        isSettled || sample.isEmpty());
    }

    private static boolean isSettled(Pod pod, Optional<Sample> sample, Instant now) {
        Optional<PodCondition> ready = PodState.condition(pod, "Ready");
        String started = pod.getStatus() == null ? null : pod.getStatus().getStartTime();
        if (ready.isEmpty() || started == null || sample.isEmpty()) {
            return false;
        }
        boolean isReady = "True".equals(ready.get().getStatus());
        Instant since = Values.time(ready.get().getLastTransitionTime());
        Instant start = Values.time(started);
        return start.plus(START).isAfter(now)
                ? isReady && !sample.get().since().isBefore(since)
                : isReady || start.plus(FIRST_READINESS).isBefore(since);
    }

    private static double request(Pod pod, String resource, String only) {
        double sum = 0;
        List<Container> running = Stream.concat(
                        pod.getSpec().getContainers().stream(),
                        pod.getSpec().getInitContainers().stream()
                                .filter(container -> "Always".equals(container.getRestartPolicy())))
                .filter(container -> only.isEmpty() || container.getName().equals(only))
                .toList();
        for (Container container : running) {
            Quantity request = container.getResources() == null
                    ? null
                    : Values.or(container.getResources().getRequests()).get(resource);
            if (request == null) {
                throw new MetricUnavailable("missing request for %s in container %s of Pod %s"
                        .formatted(
                                resource, container.getName(), pod.getMetadata().getName()));
            }
            sum += amount(request);
        }
        return sum;
    }

    private Proposal ofPods(String namespace, MetricSpec metric, Scaled scaled) {
        var source = metric.getPods();
        Map<String, Sample> samples = api.ofPods(namespace, scaled.selector(), source.getMetric());
        double wanted = amount(source.getTarget().getAverageValue());
        List<PodUse> uses = pods(namespace, scaled).stream()
                .map(pod -> use(
                        pod, Optional.ofNullable(samples.get(pod.getMetadata().getName())), wanted, true))
                .toList();
        int replicas = PodUse.replicas(uses, scaled.wanted(), TOLERANCE);
        double average =
                samples.values().stream().mapToDouble(Sample::value).average().orElse(0);
        MetricStatus status = new MetricStatusBuilder()
                .withType("Pods")
                .withNewPods()
                .withMetric(source.getMetric())
                .withCurrent(new MetricValueStatusBuilder()
                        .withAverageValue(quantity(average))
                        .build())
                .endPods()
                .build();
        return new Proposal(
                replicas, status, "pods metric " + source.getMetric().getName());
    }

    /** Of a number that belongs to all pods together. */
    private int replicas(MetricTarget target, double value, String namespace, Scaled scaled) {
        if (target.getAverageValue() != null) {
            double each = amount(target.getAverageValue());
            boolean isNear = scaled.present() > 0 && PodUse.isNear(value / (each * scaled.present()), TOLERANCE);
            return isNear ? scaled.wanted() : PodUse.ceil(value / each);
        }
        double ratio = value / amount(target.getValue());
        long ready = pods(namespace, scaled).stream().filter(PodState::isReady).count();
        return PodUse.isNear(ratio, TOLERANCE) ? scaled.wanted() : PodUse.ceil(ratio * ready);
    }

    private static MetricValueStatus total(MetricTarget target, double value, Scaled scaled) {
        return target.getAverageValue() == null
                ? new MetricValueStatusBuilder().withValue(quantity(value)).build()
                : new MetricValueStatusBuilder()
                        .withAverageValue(quantity(value / Math.max(1, scaled.present())))
                        .build();
    }

    private static double amount(Quantity quantity) {
        return quantity.getNumericalAmount().doubleValue();
    }

    /** In thousandths where it is no whole number, as upstream writes it. */
    private static Quantity quantity(double value) {
        long thousandths = BigDecimal.valueOf(value)
                .movePointRight(3)
                .setScale(0, RoundingMode.HALF_UP)
                .longValue();
        return thousandths % 1000 == 0
                ? new Quantity(Long.toString(thousandths / 1000))
                : new Quantity(Long.toString(thousandths), "m");
    }
}
