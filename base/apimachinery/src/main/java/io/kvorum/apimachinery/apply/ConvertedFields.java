package io.kvorum.apimachinery.apply;

import io.kvorum.apimachinery.type.ResourceType;

/**
 * The fields that have different names in two versions of a built-in type. A change to such a field in one version also changes it in
 * the other version. Stateless.
 */
final class ConvertedFields {
    private static final String AUTOSCALERS = "horizontalpodautoscalers.autoscaling";
    private static final String SPEC = PathElement.field("spec");
    private static final String V1_TARGET = PathElement.field("targetCPUUtilizationPercentage");
    private static final String V2_METRICS = PathElement.field("metrics");

    private ConvertedFields() {}

    /** The changed fields under their names in all versions. Does not change the argument. */
    static FieldSet inAllVersions(ResourceType type, FieldSet changed) {
        if (!type.id().qualified().equals(AUTOSCALERS)) {
            return changed;
        }
        FieldSet all = changed.copy();
        FieldSet spec = all.below(SPEC);
        if (spec.reaches(V1_TARGET) || spec.reaches(V2_METRICS)) {
            spec.below(V1_TARGET).addSelf();
            spec.below(V2_METRICS).addSelf();
        }
        return all;
    }
}
