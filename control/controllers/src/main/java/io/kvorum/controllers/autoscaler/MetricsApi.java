package io.kvorum.controllers.autoscaler;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.autoscaling.v2.CrossVersionObjectReference;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricIdentifier;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ApiErrors;
import io.kvorum.client.ApiResource;
import io.kvorum.client.Json;
import io.kvorum.controllers.OptionalFields;
import io.kvorum.controllers.SelectorText;
import io.kvorum.model.GoDuration;
import java.math.RoundingMode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The client of the metrics APIs: resource metrics from a server such as metrics-server, and custom and external metrics from a server
 * such as the Prometheus adapter. None of these is part of the API server. Thread-safe.
 */
record MetricsApi(KubernetesClient client) {
    /** A pod's usage in the metric's unit, such as cores or bytes, and the start of the measurement window. */
    record Sample(double value, Instant since) {}

    /** Returns samples by pod, omitting pods that lack a container's metrics. An empty container name means the whole pod. */
    Map<String, Sample> ofResource(String namespace, String selector, String resource, String container) {
        String path = "/apis/metrics.k8s.io/v1beta1/namespaces/%s/pods?labelSelector=%s"
                .formatted(namespace, encoded(selector));
        Map<String, Sample> samples = new TreeMap<>();
        for (JsonNode pod : items(
                path, "resource", "pods.metrics.k8s.io", "unable to get metrics for resource " + resource + ": ")) {
            double sum = 0;
            boolean isWhole = !pod.path("containers").isEmpty();
            boolean isFound = false;
            for (JsonNode each : pod.path("containers")) {
                if (container.isEmpty() || container.equals(each.path("name").asString(""))) {
                    JsonNode usage = each.path("usage").path(resource);
                    isWhole &= !usage.isMissingNode();
                    isFound = true;
                    sum += usage.isMissingNode() ? 0 : amount(usage.asString("0"));
                }
            }
            if (isWhole && isFound) {
                Duration window =
                        GoDuration.read(pod.path("window").asString("")).orElse(Duration.ZERO);
                samples.put(
                        name(pod),
                        new Sample(
                                sum,
                                OptionalFields.time(pod.path("timestamp").asString(""))
                                        .minus(window)));
            }
        }
        return samples;
    }

    /** Returns the metric's samples, keyed by pod. */
    Map<String, Sample> ofPods(String namespace, String selector, MetricIdentifier metric) {
        String path = "/apis/custom.metrics.k8s.io/v1beta2/namespaces/%s/pods/*/%s?labelSelector=%s%s"
                .formatted(
                        namespace,
                        ApiResource.escaped(metric.getName()),
                        encoded(selector),
                        metricSelector("&metricLabelSelector=", metric));
        Map<String, Sample> samples = new TreeMap<>();
        for (JsonNode item : items(
                path, "custom", "pods.custom.metrics.k8s.io *", "unable to get metric " + metric.getName() + ": ")) {
            samples.put(
                    item.path("describedObject").path("name").asString(""),
                    new Sample(
                            amount(item.path("value").asString("0")),
                            OptionalFields.time(item.path("timestamp").asString(""))));
        }
        return samples;
    }

    /** @param resource the object's resource, such as {@code ingresses.networking.k8s.io} */
    double ofObject(String namespace, String resource, CrossVersionObjectReference object, MetricIdentifier metric) {
        String name = object.getName();
        String path = "/apis/custom.metrics.k8s.io/v1beta2/namespaces/%s/%s/%s/%s%s"
                .formatted(
                        namespace,
                        resource,
                        ApiResource.escaped(name),
                        ApiResource.escaped(metric.getName()),
                        metricSelector("?metricLabelSelector=", metric));
        return sum(items(
                path,
                "custom",
                resource + ".custom.metrics.k8s.io " + name,
                "unable to get metric %s: %s on %s %s/"
                        .formatted(metric.getName(), object.getKind(), namespace, name)));
    }

    double external(String namespace, MetricIdentifier metric) {
        String path = "/apis/external.metrics.k8s.io/v1beta1/namespaces/%s/%s%s"
                .formatted(namespace, ApiResource.escaped(metric.getName()), metricSelector("?labelSelector=", metric));
        return sum(items(
                path,
                "external",
                metric.getName() + ".external.metrics.k8s.io",
                "unable to get external metric %s/%s/%s: "
                        .formatted(namespace, metric.getName(), SelectorText.of(metric.getSelector()))));
    }

    private static double sum(List<JsonNode> items) {
        return items.stream()
                .mapToDouble(item -> amount(item.path("value").asString("0")))
                .sum();
    }

    /** Returns the items at the path; the list is never empty. The message of a failure begins with {@code prefix}. */
    private List<JsonNode> items(String path, String api, String resource, String prefix) {
        String failure = prefix + "unable to fetch metrics from " + api + " metrics API: ";
        try {
            String answer = client.raw(path);
            if (answer == null) {
                throw new MetricUnavailable(
                        failure + "the server could not find the requested resource (get " + resource + ")");
            }
            List<JsonNode> items =
                    Json.parse(answer).path("items").valueStream().toList();
            if (items.isEmpty()) {
                throw new MetricUnavailable(prefix + "no metrics returned from " + api + " metrics API");
            }
            return items;
        } catch (KubernetesClientException e) {
            throw new MetricUnavailable(failure + ApiErrors.message(e));
        }
    }

    private static String name(JsonNode object) {
        return object.path("metadata").path("name").asString("");
    }

    /** Parses a quantity, rounded up to thousandths. */
    private static double amount(String quantity) {
        return Quantity.parse(quantity)
                .getNumericalAmount()
                .setScale(3, RoundingMode.CEILING)
                .doubleValue();
    }

    private static String metricSelector(String parameter, MetricIdentifier metric) {
        String text =
                Optional.ofNullable(metric.getSelector()).map(MetricsApi::text).orElse("");
        return text.isEmpty() ? "" : parameter + encoded(text);
    }

    /** Formats the selector in query syntax. */
    private static String text(LabelSelector selector) {
        List<String> terms = new ArrayList<>();
        OptionalFields.or(selector.getMatchLabels()).forEach((key, value) -> terms.add(key + "=" + value));
        for (LabelSelectorRequirement each : selector.getMatchExpressions()) {
            String values = "(" + String.join(",", each.getValues()) + ")";
            terms.add(
                    switch (each.getOperator()) {
                        case "In" -> each.getKey() + " in " + values;
                        case "NotIn" -> each.getKey() + " notin " + values;
                        case "DoesNotExist" -> "!" + each.getKey();
                        default -> each.getKey();
                    });
        }
        return String.join(",", terms);
    }

    private static String encoded(@Nullable String text) {
        return URLEncoder.encode(OptionalFields.or(text, ""), StandardCharsets.UTF_8);
    }
}
