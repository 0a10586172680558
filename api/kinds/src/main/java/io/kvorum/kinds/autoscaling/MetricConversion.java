package io.kvorum.kinds.autoscaling;

import io.kvorum.apimachinery.tree.Tree;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts a metric between its form in autoscaling/v2 and its form in the annotations of autoscaling/v1. Stateless.
 *
 * @param values the field of version 2 that holds the values, and the prefix of their names in version 1
 */
record MetricConversion(String values) {
    static final MetricConversion SPEC = new MetricConversion("target");
    static final MetricConversion STATUS = new MetricConversion("current");
    private static final List<String> SOURCES = List.of("object", "pods", "resource", "containerResource", "external");

    /**
     * One field in both versions.
     *
     * @param v2 dotted
     * @param isRequired true for a quantity that version 1 writes as zero if it is absent
     */
    private record Mapping(String v1, String v2, boolean isRequired) {}

    /** Returns the fields of a source in the order in which upstream writes them. */
    private List<Mapping> mappings(String source) {
        boolean isStatus = equals(STATUS);
        Mapping metricName = new Mapping("metricName", "metric.name", false);
        Mapping selector = new Mapping("selector", "metric.selector", false);
        Mapping value = new Mapping(values + "Value", values + ".value", source.equals("object") || isStatus);
        Mapping average = new Mapping(
                values + "AverageValue",
                values + ".averageValue",
                source.equals("pods") || (isStatus && !source.equals("external")));
        return switch (source) {
            case "object" ->
                List.of(
                        new Mapping("target", "describedObject", false),
                        metricName,
                        value,
                        selector,
                        new Mapping("averageValue", values + ".averageValue", false));
            case "pods" -> List.of(metricName, average, selector);
            case "external" ->
                List.of(metricName, new Mapping("metricSelector", "metric.selector", false), value, average);
            default ->
                List.of(
                        new Mapping("name", "name", false),
                        new Mapping(values + "AverageUtilization", values + ".averageUtilization", false),
                        average,
                        new Mapping("container", "container", false));
        };
    }

    ObjectNode toV1(JsonNode metric) {
        ObjectNode converted = Tree.object().put("type", Tree.text(metric, "type"));
        for (String name : SOURCES.stream().filter(metric::hasNonNull).toList()) {
            ObjectNode source = converted.putObject(name);
            for (Mapping mapping : mappings(name)) {
                JsonNode value = Tree.at(metric.path(name), mapping.v2().split("\\."));
                if (!value.isMissingNode()) {
                    source.set(
                            mapping.v1(),
                            AutoscalerConversion.ordered(
                                    value, "kind", "name", "apiVersion", "matchLabels", "matchExpressions"));
                } else if (mapping.isRequired()) {
                    source.put(mapping.v1(), "0");
                }
            }
        }
        return converted;
    }

    ObjectNode toV2(JsonNode metric) {
        ObjectNode converted = Tree.object().put("type", Tree.text(metric, "type"));
        for (String name : SOURCES.stream().filter(metric::hasNonNull).toList()) {
            ObjectNode source = converted.putObject(name);
            for (Mapping mapping : mappings(name)) {
                JsonNode value = Tree.at(metric, name, mapping.v1());
                String[] path = mapping.v2().split("\\.");
                if (!value.isMissingNode()
                        && !(mapping.isRequired()
                                && equals(SPEC)
                                && Tree.scalar(value).equals("0"))) {
                    (path.length == 1 ? source : Tree.ensureObject(source, path[0])).set(path[path.length - 1], value);
                }
            }
            ObjectNode target = Tree.ensureObject(source, values);
            if (equals(SPEC)) {
                target.put(
                        "type",
                        target.has("averageUtilization")
                                ? "Utilization"
                                : target.has("averageValue") ? "AverageValue" : "Value");
            }
        }
        return converted;
    }
}
