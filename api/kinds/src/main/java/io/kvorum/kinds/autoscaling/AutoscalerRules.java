package io.kvorum.kinds.autoscaling;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.pod.ResourceRules;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Validates HorizontalPodAutoscalers. Version 1 is validated in the form of version 2, as upstream does. Stateless. */
final class AutoscalerRules implements KindRules {
    private static final List<String> TYPES = List.of("ContainerResource", "External", "Object", "Pods", "Resource");
    /** The metric sources, in upstream's order. If one metric has several sources, only the first is validated. */
    private static final List<String> SOURCES = List.of("object", "external", "pods", "resource", "containerResource");

    private static final int MAX_STABILIZATION_SECONDS = 3600;
    private static final int MAX_PERIOD_SECONDS = 1800;

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field spec = Field.root(
                        AutoscalerConversion.isV1(object) ? new AutoscalerConversion().stored(object) : object,
                        problems)
                .get("spec");
        Field min = spec.get("minReplicas");
        Field max = spec.get("maxReplicas");
        if (min.number() < 1) {
            min.invalid("must be greater than or equal to 1");
        }
        positive(max, "must be greater than 0");
        if (max.number() < min.number()) {
            problems.invalid(max.place(), max.number(), "must be greater than or equal to `minReplicas`");
        }
        Field target = spec.get("scaleTargetRef");
        reference(target, !target.get("kind").is("ReplicationController"));
        List<Field> metrics = spec.get("metrics").items();
        metrics.forEach(AutoscalerRules::metric);
        if (min.number() == 0
                && metrics.stream()
                        .noneMatch(metric -> metric.get("type").is("Object")
                                || metric.get("type").is("External"))) {
            spec.get("metrics")
                    .forbidden(
                            "must specify at least one Object or External metric to support scaling to zero replicas");
        }
        spec.get("behavior", "scaleUp").ifPresent(AutoscalerRules::behavior);
        spec.get("behavior", "scaleDown").ifPresent(AutoscalerRules::behavior);
    }

    @Override
    public void checkStatus(ObjectNode object, ValidationErrors problems) {
        Field status = Field.root(object, problems).get("status");
        status.get("currentReplicas").notNegative();
        status.get("desiredReplicas").notNegative();
    }

    private static void reference(Field reference, boolean needsGroup) {
        reference.get("kind").requireAndCheck(Names::pathSegment);
        reference.get("name").requireAndCheck(Names::pathSegment);
        Field version = reference.get("apiVersion");
        int slash = version.text().indexOf('/');
        if (slash != version.text().lastIndexOf('/')) {
            version.invalid("unexpected GroupVersion string: " + version.text());
        } else if (needsGroup && slash < 1) {
            version.invalid("apiVersion must specify API group");
        }
    }

    private static void metric(Field metric) {
        Field type = metric.get("type");
        if (type.isEmpty()) {
            type.required("must specify a metric source type");
        }
        type.oneOf(TYPES);
        List<String> present = SOURCES.stream()
                .filter(source -> metric.get(source).isPresent())
                .toList();
        if (!present.isEmpty()) {
            source(present.getFirst(), metric.get(present.getFirst()));
        }
        String expected = TYPES.contains(type.text())
                ? Character.toLowerCase(type.text().charAt(0)) + type.text().substring(1)
                : "";
        if (!expected.isEmpty() && !present.contains(expected)) {
            metric.get(expected).required("must populate information for the given metric source");
        }
        if (present.size() > 1) {
            present.stream()
                    .filter(source -> !source.equals(expected))
                    .forEach(source -> metric.get(source).forbidden("must populate the given metric source only"));
        }
    }

    private static void source(String name, Field source) {
        Field target = source.get("target");
        target(target);
        if (name.equals("resource") || name.equals("containerResource")) {
            resource(source, name.equals("containerResource"));
            return;
        }
        source.get("metric", "name").requireAndCheck(Names::pathSegment);
        Field average = target.get("averageValue");
        Field value = target.get("value");
        if (name.equals("object")) {
            reference(source.get("describedObject"), false);
        }
        if (name.equals("pods") && !average.isPresent()) {
            average.required("must specify a positive target averageValue");
        } else if (!average.isPresent() && !value.isPresent()) {
            average.required("must set either a target value or averageValue");
        } else if (name.equals("external") && average.isPresent() && value.isPresent()) {
            value.forbidden("may not set both a target value for metric and a per-pod target");
        }
    }

    private static void resource(Field source, boolean isOfContainer) {
        Field name = source.get("name");
        if (name.require() && isOfContainer) {
            ResourceRules.containerName(name, name.text());
        }
        if (isOfContainer) {
            source.get("container").requireAndCheck(Names::dns1123Label);
        }
        Field utilization = source.get("target", "averageUtilization");
        Field average = source.get("target", "averageValue");
        if (!utilization.isPresent() && !average.isPresent()) {
            utilization.required("must set either a target raw value or a target utilization");
        } else if (utilization.isPresent() && average.isPresent()) {
            average.forbidden("may not set both a target raw value and a target utilization");
        }
    }

    private static void target(Field target) {
        Field type = target.get("type");
        type.require();
        if (!List.of("Utilization", "Value", "AverageValue").contains(type.text())) {
            type.invalid("must be either Utilization, Value, or AverageValue");
        }
        for (Field value : List.of(target.get("value"), target.get("averageValue"))) {
            ResourceRules.positive(value.place(), value.text(), "must be positive", value.problems());
        }
        target.get("averageUtilization").ifPresent(percent -> positive(percent, "must be greater than 0"));
    }

    private static void behavior(Field rules) {
        Field window = rules.get("stabilizationWindowSeconds");
        window.notNegative();
        atMost(window, MAX_STABILIZATION_SECONDS);
        rules.get("selectPolicy").oneOfIfPresent(List.of("Disabled", "Max", "Min"));
        if (rules.get("policies").isEmpty()) {
            rules.get("policies").required("must specify at least one Policy");
        }
        for (Field policy : rules.get("policies").items()) {
            policy.get("type").oneOf(List.of("Percent", "Pods"));
            positive(policy.get("value"), "must be greater than zero");
            positive(policy.get("periodSeconds"), "must be greater than zero");
            atMost(policy.get("periodSeconds"), MAX_PERIOD_SECONDS);
        }
        if (rules.get("tolerance").text().startsWith("-")) {
            rules.get("tolerance").invalid(ValidationErrors.NOT_NEGATIVE);
        }
    }

    private static void positive(Field field, String why) {
        if (field.number() <= 0) {
            field.problems().invalid(field.place(), field.number(), why);
        }
    }

    private static void atMost(Field field, int limit) {
        if (field.number() > limit) {
            field.invalid("must be less than or equal to " + limit);
        }
    }
}
