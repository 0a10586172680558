package io.kvorum.apiserver.cluster;

import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apimachinery.type.GroupVersionResource;

/** The built-in resources that the API server itself reads. */
public final class KnownResources {
    private static final GroupVersion CORE = new GroupVersion("", "v1");
    private static final GroupVersion RBAC = new GroupVersion("rbac.authorization.k8s.io", "v1");

    public static final GroupVersionResource NAMESPACES = CORE.resource("namespaces");
    public static final GroupVersionResource PODS = CORE.resource("pods");
    public static final GroupVersionResource NODES = CORE.resource("nodes");
    public static final GroupVersionResource SERVICES = CORE.resource("services");
    public static final GroupVersionResource ENDPOINTS = CORE.resource("endpoints");
    public static final GroupVersionResource EVENTS = CORE.resource("events");
    public static final GroupVersionResource SECRETS = CORE.resource("secrets");
    public static final GroupVersionResource CONFIG_MAPS = CORE.resource("configmaps");
    public static final GroupVersionResource SERVICE_ACCOUNTS = CORE.resource("serviceaccounts");
    public static final GroupVersionResource VOLUMES = CORE.resource("persistentvolumes");
    public static final GroupVersionResource VOLUME_CLAIMS = CORE.resource("persistentvolumeclaims");
    public static final GroupVersionResource LIMIT_RANGES = CORE.resource("limitranges");
    public static final GroupVersionResource ENDPOINT_SLICES =
            new GroupVersionResource("discovery.k8s.io", "v1", "endpointslices");
    public static final GroupVersionResource SERVICE_CIDRS =
            new GroupVersionResource("networking.k8s.io", "v1", "servicecidrs");
    public static final GroupVersionResource STORAGE_CLASSES =
            new GroupVersionResource("storage.k8s.io", "v1", "storageclasses");
    public static final GroupVersionResource CSI_DRIVERS =
            new GroupVersionResource("storage.k8s.io", "v1", "csidrivers");
    public static final GroupVersionResource RESOURCE_CLAIMS =
            new GroupVersionResource("resource.k8s.io", "v1", "resourceclaims");
    public static final GroupVersionResource RESOURCE_CLAIM_TEMPLATES =
            new GroupVersionResource("resource.k8s.io", "v1", "resourceclaimtemplates");
    public static final GroupVersionResource VOLUME_ATTACHMENTS =
            new GroupVersionResource("storage.k8s.io", "v1", "volumeattachments");
    public static final GroupVersionResource PRIORITY_CLASSES =
            new GroupVersionResource("scheduling.k8s.io", "v1", "priorityclasses");
    public static final GroupVersionResource RUNTIME_CLASSES =
            new GroupVersionResource("node.k8s.io", "v1", "runtimeclasses");
    public static final GroupVersionResource API_SERVICES =
            new GroupVersionResource("apiregistration.k8s.io", "v1", "apiservices");
    public static final GroupVersionResource DEFINITIONS =
            new GroupVersionResource("apiextensions.k8s.io", "v1", "customresourcedefinitions");
    public static final GroupVersionResource MUTATING_WEBHOOKS =
            new GroupVersionResource("admissionregistration.k8s.io", "v1", "mutatingwebhookconfigurations");
    public static final GroupVersionResource VALIDATING_WEBHOOKS =
            new GroupVersionResource("admissionregistration.k8s.io", "v1", "validatingwebhookconfigurations");
    public static final GroupVersionResource MUTATING_POLICIES =
            new GroupVersionResource("admissionregistration.k8s.io", "v1", "mutatingadmissionpolicies");
    public static final GroupVersionResource MUTATING_POLICY_BINDINGS =
            new GroupVersionResource("admissionregistration.k8s.io", "v1", "mutatingadmissionpolicybindings");
    public static final GroupVersionResource VALIDATING_POLICIES =
            new GroupVersionResource("admissionregistration.k8s.io", "v1", "validatingadmissionpolicies");
    public static final GroupVersionResource VALIDATING_POLICY_BINDINGS =
            new GroupVersionResource("admissionregistration.k8s.io", "v1", "validatingadmissionpolicybindings");
    public static final GroupVersionResource FLOW_SCHEMAS =
            new GroupVersionResource("flowcontrol.apiserver.k8s.io", "v1", "flowschemas");
    public static final GroupVersionResource PRIORITY_LEVELS =
            new GroupVersionResource("flowcontrol.apiserver.k8s.io", "v1", "prioritylevelconfigurations");
    public static final GroupVersionResource ROLES = RBAC.resource("roles");
    public static final GroupVersionResource ROLE_BINDINGS = RBAC.resource("rolebindings");
    public static final GroupVersionResource CLUSTER_ROLES = RBAC.resource("clusterroles");
    public static final GroupVersionResource CLUSTER_ROLE_BINDINGS = RBAC.resource("clusterrolebindings");

    private KnownResources() {}
}
