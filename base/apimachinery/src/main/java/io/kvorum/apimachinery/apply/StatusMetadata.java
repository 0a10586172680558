package io.kvorum.apimachinery.apply;

import io.kvorum.apimachinery.type.ResourceType;
import java.util.List;

/**
 * The effect of a write to the {@code status} subresource on metadata, which upstream defines separately for each kind.
 *
 * @param stored the metadata fields that the write changes
 * @param owned the metadata fields of which the writer becomes an owner
 */
public record StatusMetadata(List<String> stored, List<String> owned) {
    /** The fields of metadata that clients set. */
    public static final List<String> FIELDS =
            List.of("generateName", "labels", "annotations", "finalizers", "ownerReferences");

    private static final List<String> NAME = List.of("generateName");
    private static final List<String> NONE = List.of();

    public StatusMetadata {
        stored = List.copyOf(stored);
        owned = List.copyOf(owned);
    }

    public static StatusMetadata of(ResourceType type) {
        return switch (type.id().qualified()) {
            case "pods" -> allBut("ownerReferences");
            case "deployments.apps" -> allBut("labels");
            case "servicecidrs.networking.k8s.io", "resourceclaims.resource.k8s.io" -> new StatusMetadata(NAME, FIELDS);
            case "customresourcedefinitions.apiextensions.k8s.io" -> new StatusMetadata(FIELDS, NONE);
            default -> ofGroup(type.id().group());
        };
    }

    private static StatusMetadata ofGroup(String group) {
        return switch (group) {
            case "", "apps", "autoscaling", "batch", "policy", "networking.k8s.io", "certificates.k8s.io" ->
                new StatusMetadata(FIELDS, FIELDS);
            case "admissionregistration.k8s.io", "storage.k8s.io" -> new StatusMetadata(NAME, NONE);
            case "flowcontrol.apiserver.k8s.io", "apiregistration.k8s.io" -> new StatusMetadata(NONE, NONE);
            default -> new StatusMetadata(NONE, FIELDS);
        };
    }

    private static StatusMetadata allBut(String field) {
        List<String> others =
                FIELDS.stream().filter(each -> !each.equals(field)).toList();
        return new StatusMetadata(others, others);
    }
}
