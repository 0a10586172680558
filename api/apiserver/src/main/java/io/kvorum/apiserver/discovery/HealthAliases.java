package io.kvorum.apiserver.discovery;

import java.util.Set;

/** Maps the names of kube-apiserver's health checks, which probes and monitors request, to the checks that cover them here. */
final class HealthAliases {
    private static final String HOOK = "poststarthook/";
    private static final Set<String> INFORMER_HOOKS = Set.of(
            "start-apiserver-admission-initializer",
            "generic-apiserver-start-informers",
            "priority-and-fairness-config-consumer",
            "priority-and-fairness-filter");
    private static final Set<String> CUSTOM_RESOURCE_HOOKS =
            Set.of("start-apiextensions-informers", "start-apiextensions-controllers");
    private static final Set<String> AGGREGATION_HOOKS = Set.of(
            "aggregator-reload-proxy-client-cert",
            "start-kube-aggregator-informers",
            "apiservice-status-local-available-controller",
            "apiservice-status-remote-available-controller",
            "apiservice-discovery-controller",
            "apiservice-openapi-controller",
            "apiservice-openapiv3-controller",
            "kube-apiserver-autoregistration");
    private static final Set<String> BOOTSTRAP_HOOKS = Set.of(
            "bootstrap-controller",
            "rbac/bootstrap-roles",
            "scheduling/bootstrap-system-priority-classes",
            "priority-and-fairness-config-producer",
            "start-system-namespaces-controller",
            "start-cluster-authentication-info-controller",
            "start-kubernetes-service-cidr-controller",
            "start-service-ip-repair-controllers");

    private HealthAliases() {}

    /** Returns the name of the check that covers a kube-apiserver check. Returns any other name unchanged. */
    static String resolve(String name) {
        String hook = name.startsWith(HOOK) ? name.substring(HOOK.length()) : "";
        if (INFORMER_HOOKS.contains(hook)) {
            return "informer-sync";
        }
        if (CUSTOM_RESOURCE_HOOKS.contains(hook)) {
            return HOOK + "crd-informer-synced";
        }
        if (AGGREGATION_HOOKS.contains(hook) || name.equals("autoregister-completion")) {
            return HOOK + "apiservice-registration-controller";
        }
        if (BOOTSTRAP_HOOKS.contains(hook)) {
            return HOOK + "bootstrap";
        }
        return switch (name) {
            case "log" -> "ping";
            case "etcd-readiness" -> "etcd";
            default -> name;
        };
    }
}
