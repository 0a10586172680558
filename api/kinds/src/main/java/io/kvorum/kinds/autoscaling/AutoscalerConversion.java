package io.kvorum.kinds.autoscaling;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.kinds.VersionConversion;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts between autoscaling/v1, which has fields only for CPU utilization, and the stored autoscaling/v2. Version 1 carries the other
 * fields in annotations, so that an old client's update does not lose them. Stateless.
 */
public record AutoscalerConversion() implements VersionConversion {
    private static final String METRICS = "autoscaling.alpha.kubernetes.io/metrics";
    private static final String CURRENT = "autoscaling.alpha.kubernetes.io/current-metrics";
    private static final String BEHAVIOR = "autoscaling.alpha.kubernetes.io/behavior";
    private static final String CONDITIONS = "autoscaling.alpha.kubernetes.io/conditions";
    private static final String TARGET_CPU = "targetCPUUtilizationPercentage";
    private static final String CURRENT_CPU = "currentCPUUtilizationPercentage";
    private static final String[] CONDITION_FIELDS = {"type", "status", "lastTransitionTime", "reason", "message"};
    /** The fields of a behavior at every depth, in upstream's order. The annotation writes them capitalized. */
    private static final Map<String, List<String>> BEHAVIOR_FIELDS = Map.of(
            "behavior", List.of("scaleUp", "scaleDown"),
            "scaleUp", List.of("stabilizationWindowSeconds", "selectPolicy", "policies", "tolerance"),
            "scaleDown", List.of("stabilizationWindowSeconds", "selectPolicy", "policies", "tolerance"),
            "policies", List.of("type", "value", "periodSeconds"));

    static boolean isV1(ObjectNode autoscaler) {
        return Tree.text(autoscaler, "apiVersion").equals("autoscaling/v1");
    }

    @Override
    public ObjectNode served(ObjectNode stored) {
        stored.put("apiVersion", "autoscaling/v1");
        ObjectNode spec = Tree.ensureObject(stored, "spec");
        // As upstream, a stored autoscaler without metrics is read with the default metric.
        HorizontalPodAutoscaler.fillMetrics(spec);
        ArrayNode others = Tree.array();
        for (JsonNode metric : Tree.list(spec, "metrics")) {
            JsonNode percent = cpuPercent(metric, "target");
            if (percent.isNumber()) {
                spec.putIfAbsent(TARGET_CPU, percent);
            } else {
                others.add(MetricConversion.SPEC.toV1(metric));
            }
        }
        annotate(stored, METRICS, others);
        Tree.objectAt(spec, "behavior")
                .ifPresent(behavior -> annotate(stored, BEHAVIOR, renamed("behavior", behavior, true)));
        spec.remove(List.of("metrics", "behavior"));
        Tree.objectAt(stored, "status").ifPresent(status -> servedStatus(stored, status));
        return stored;
    }

    private static void servedStatus(ObjectNode object, ObjectNode status) {
        ArrayNode metrics = Tree.array();
        for (JsonNode metric : Tree.list(status, "currentMetrics")) {
            metrics.add(MetricConversion.STATUS.toV1(metric));
            if (cpuPercent(metric, "current").isNumber()) {
                status.set(CURRENT_CPU, cpuPercent(metric, "current"));
            }
        }
        annotate(object, CURRENT, metrics);
        ArrayNode conditions = Tree.array();
        Tree.list(status, "conditions").forEach(condition -> conditions.add(ordered(condition, CONDITION_FIELDS)));
        annotate(object, CONDITIONS, conditions);
        status.remove(List.of("currentMetrics", "conditions"));
    }

    @Override
    public ObjectNode stored(ObjectNode served) {
        ObjectNode copy = served.deepCopy();
        copy.put("apiVersion", "autoscaling/v2");
        ObjectNode spec = Tree.ensureObject(copy, "spec");
        Tree.objects(take(copy, METRICS))
                .forEach(metric -> spec.withArrayProperty("metrics").add(MetricConversion.SPEC.toV2(metric)));
        JsonNode percent = spec.remove(TARGET_CPU);
        if (percent != null && percent.isNumber()) {
            addCpu(spec.withArrayProperty("metrics"), "target", percent).put("type", "Utilization");
        }
        if (take(copy, BEHAVIOR) instanceof ObjectNode behavior && !behavior.isEmpty()) {
            spec.set("behavior", renamed("behavior", behavior, false));
        }
        HorizontalPodAutoscaler.fillMetrics(spec);
        List<ObjectNode> metrics = Tree.objects(take(copy, CURRENT));
        List<ObjectNode> conditions = Tree.objects(take(copy, CONDITIONS));
        Tree.objectAt(copy, "status").ifPresent(status -> storedStatus(status, metrics, conditions));
        return copy;
    }

    private static void storedStatus(ObjectNode status, List<ObjectNode> metrics, List<ObjectNode> conditions) {
        metrics.forEach(metric -> status.withArrayProperty("currentMetrics").add(MetricConversion.STATUS.toV2(metric)));
        JsonNode percent = status.remove(CURRENT_CPU);
        if (metrics.isEmpty() && percent != null && percent.isNumber()) {
            addCpu(status.withArrayProperty("currentMetrics"), "current", percent);
        }
        conditions.forEach(condition -> status.withArrayProperty("conditions").add(condition.retain(CONDITION_FIELDS)));
    }

    private static JsonNode cpuPercent(JsonNode metric, String values) {
        boolean isCpu = Tree.text(metric, "resource", "name").equals("cpu");
        return isCpu ? Tree.at(metric, "resource", values, "averageUtilization") : MissingNode.getInstance();
    }

    private static ObjectNode addCpu(ArrayNode metrics, String values, JsonNode percent) {
        return metrics.addObject()
                .put("type", "Resource")
                .putObject("resource")
                .put("name", "cpu")
                .putObject(values)
                .set("averageUtilization", percent);
    }

    /**
     * Converts a part of {@code spec.behavior} to or from its annotation. The annotation has every field, and its field names are read
     * whether or not they are capitalized.
     */
    private static JsonNode renamed(String name, JsonNode value, boolean isForAnnotation) {
        if (value.isArray()) {
            ArrayNode items = Tree.array();
            value.forEach(item -> items.add(renamed(name, item, isForAnnotation)));
            return items;
        }
        if (!value.isObject()) {
            return value;
        }
        ObjectNode converted = Tree.object();
        for (String field : BEHAVIOR_FIELDS.getOrDefault(name, List.of())) {
            String capitalized = Character.toUpperCase(field.charAt(0)) + field.substring(1);
            JsonNode inner = Tree.at(value, value.has(field) ? field : capitalized);
            if (!inner.isMissingNode()) {
                converted.set(isForAnnotation ? capitalized : field, renamed(field, inner, isForAnnotation));
            } else if (isForAnnotation) {
                converted.putNull(capitalized);
            }
        }
        return converted;
    }

    /** Returns an object with these fields in this order, and any other value as it is. */
    static JsonNode ordered(JsonNode value, String... fields) {
        if (!value.isObject()) {
            return value;
        }
        ObjectNode ordered = Tree.object();
        Stream.of(fields).filter(value::has).forEach(field -> ordered.set(field, value.get(field)));
        return ordered;
    }

    private static void annotate(ObjectNode object, String annotation, JsonNode value) {
        if (!value.isEmpty()) {
            Tree.ensureObject(Tree.ensureObject(object, "metadata"), "annotations")
                    .put(annotation, value.toString());
        }
    }

    /** Removes an annotation and returns its JSON value. Upstream ignores a malformed one. */
    private static JsonNode take(ObjectNode object, String annotation) {
        String json = Tree.text(object, "metadata", "annotations", annotation);
        Tree.objectAt(object, "metadata", "annotations").ifPresent(annotations -> {
            if (annotations.remove(annotation) != null && annotations.isEmpty()) {
                Tree.ensureObject(object, "metadata").remove("annotations");
            }
        });
        return AnnotationValues.parse(json);
    }
}
