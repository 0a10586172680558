package io.kvorum.apimachinery.protobuf;

import static java.util.Map.entry;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * API versions that are no longer served but may still be stored, because unchanged objects are never rewritten. They are decoded as the
 * served version, whose messages have the same field numbers. Pure functions.
 */
final class RemovedVersions {
    private static final Map<String, String> SERVED = Map.ofEntries(
            entry("admissionregistration.k8s.io/v1alpha1", "admissionregistration.k8s.io/v1"),
            entry("admissionregistration.k8s.io/v1beta1", "admissionregistration.k8s.io/v1"),
            entry("apps/v1beta1", "apps/v1"),
            entry("apps/v1beta2", "apps/v1"),
            entry("autoscaling/v2beta2", "autoscaling/v2"),
            entry("batch/v1beta1", "batch/v1"),
            entry("certificates.k8s.io/v1beta1", "certificates.k8s.io/v1"),
            entry("coordination.k8s.io/v1beta1", "coordination.k8s.io/v1"),
            entry("flowcontrol.apiserver.k8s.io/v1beta1", "flowcontrol.apiserver.k8s.io/v1"),
            entry("flowcontrol.apiserver.k8s.io/v1beta2", "flowcontrol.apiserver.k8s.io/v1"),
            entry("flowcontrol.apiserver.k8s.io/v1beta3", "flowcontrol.apiserver.k8s.io/v1"),
            entry("networking.k8s.io/v1alpha1", "networking.k8s.io/v1"),
            entry("networking.k8s.io/v1beta1", "networking.k8s.io/v1"),
            entry("node.k8s.io/v1beta1", "node.k8s.io/v1"),
            entry("policy/v1beta1", "policy/v1"),
            entry("rbac.authorization.k8s.io/v1beta1", "rbac.authorization.k8s.io/v1"),
            entry("resource.k8s.io/v1beta1", "resource.k8s.io/v1"),
            entry("resource.k8s.io/v1beta2", "resource.k8s.io/v1"),
            entry("scheduling.k8s.io/v1beta1", "scheduling.k8s.io/v1"),
            entry("storage.k8s.io/v1alpha1", "storage.k8s.io/v1"),
            entry("storage.k8s.io/v1beta1", "storage.k8s.io/v1"));

    /** Kinds whose protobuf field numbers differ in the served version. */
    private static final Set<String> DIFFERENT = Set.of(
            "networking.k8s.io/v1beta1/Ingress",
            "resource.k8s.io/v1beta1/ResourceClaim",
            "resource.k8s.io/v1beta1/ResourceClaimTemplate",
            "resource.k8s.io/v1beta1/ResourceSlice");

    private RemovedVersions() {}

    /** Returns the served version that has the same fields, or null if there is none. */
    static @Nullable String served(String apiVersion, String kind) {
        return DIFFERENT.contains(apiVersion + "/" + kind) ? null : SERVED.get(apiVersion);
    }
}
