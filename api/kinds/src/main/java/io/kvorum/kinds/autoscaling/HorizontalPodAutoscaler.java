package io.kvorum.kinds.autoscaling;

import static io.kvorum.apimachinery.tree.Tree.ensureObject;
import static io.kvorum.apimachinery.tree.Tree.fill;
import static io.kvorum.apimachinery.tree.Tree.objectAt;

import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import io.kvorum.kinds.VersionConversion;
import java.util.Set;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The HorizontalPodAutoscaler kind, v1 and v2. */
public final class HorizontalPodAutoscaler implements Kind {
    private static final int CPU_PERCENT = 80;
    private static final int PERIOD_SECONDS = 15;

    @Override
    public void setDefaults(ObjectNode autoscaler) {
        ObjectNode spec = ensureObject(autoscaler, "spec");
        fill(spec, "minReplicas", 1);
        if (!AutoscalerConversion.isV1(autoscaler)) {
            fillMetrics(spec);
        }
    }

    @Override
    public void prepareCreate(ObjectNode autoscaler) {
        normalize(autoscaler);
    }

    @Override
    public void prepareUpdate(ObjectNode next, ObjectNode old) {
        normalize(next);
    }

    /** Gives an autoscaler of version 1 the form in which it is read back. */
    private static void normalize(ObjectNode autoscaler) {
        if (AutoscalerConversion.isV1(autoscaler)) {
            AutoscalerConversion conversion = new AutoscalerConversion();
            autoscaler.setAll(conversion.served(conversion.stored(autoscaler)));
        }
    }

    /** Fills in the metrics and the behavior of a spec of version 2. */
    static void fillMetrics(ObjectNode spec) {
        if (Tree.at(spec, "metrics").isEmpty()) {
            ObjectNode metric = spec.putArray("metrics").addObject();
            metric.put("type", "Resource");
            ObjectNode target = metric.putObject("resource").put("name", "cpu").putObject("target");
            target.put("type", "Utilization").put("averageUtilization", CPU_PERCENT);
        }
        objectAt(spec, "behavior").ifPresent(HorizontalPodAutoscaler::behavior);
    }

    private static void behavior(ObjectNode behavior) {
        ObjectNode up = ensureObject(behavior, "scaleUp");
        fill(up, "stabilizationWindowSeconds", 0);
        rules(up, true);
        rules(ensureObject(behavior, "scaleDown"), false);
    }

    private static void rules(ObjectNode direction, boolean isUp) {
        direction.putIfAbsent("selectPolicy", direction.stringNode("Max"));
        if (!Tree.has(direction, "policies")) {
            ArrayNode policies = direction.putArray("policies");
            if (isUp) {
                policy(policies, "Pods", 4);
            }
            policy(policies, "Percent", 100);
        }
    }

    private static void policy(ArrayNode policies, String type, int value) {
        policies.addObject().put("type", type).put("value", value).put("periodSeconds", PERIOD_SECONDS);
    }

    @Override
    public KindRules rules() {
        return new AutoscalerRules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.WITHOUT_GENERATION, Trait.VALIDATED_BY_RULES);
    }

    @Override
    public TableLayout columns() {
        return AutoscalerTable.LAYOUT;
    }

    @Override
    public VersionConversion conversion(ResourceType type) {
        return type.id().version().equals("v1") ? new AutoscalerConversion() : new VersionConversion.OfApiVersion(type);
    }
}
