package io.kvorum.apiserver.bootstrap;

import static java.util.Map.entry;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersion;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * The managed fields of a local APIService.
 *
 * @param management the value of the label {@link #MANAGED}
 */
record LocalApi(GroupVersion version, long groupPriority, long versionPriority, String management) {
    private static final String MANAGED = "kube-aggregator.kubernetes.io/automanaged";
    private static final String ON_START = "onstart";
    private static final String CONTINUOUSLY = "true";
    private static final Map<String, Integer> GROUP_PRIORITIES = Map.ofEntries(
            entry("", 18_000),
            entry("apps", 17_800),
            entry("events.k8s.io", 17_750),
            entry("authentication.k8s.io", 17_700),
            entry("authorization.k8s.io", 17_600),
            entry("autoscaling", 17_500),
            entry("batch", 17_400),
            entry("certificates.k8s.io", 17_300),
            entry("networking.k8s.io", 17_200),
            entry("policy", 17_100),
            entry("rbac.authorization.k8s.io", 17_000),
            entry("storage.k8s.io", 16_800),
            entry("admissionregistration.k8s.io", 16_700),
            entry("apiextensions.k8s.io", 16_700),
            entry("scheduling.k8s.io", 16_600),
            entry("coordination.k8s.io", 16_500),
            entry("node.k8s.io", 16_300),
            entry("discovery.k8s.io", 16_200),
            entry("resource.k8s.io", 16_200),
            entry("flowcontrol.apiserver.k8s.io", 16_100));
    private static final Map<String, Integer> VERSION_PRIORITIES =
            Map.of("v1", 1, "autoscaling/v2", 30, "resource.k8s.io/v1", 21, "flowcontrol.apiserver.k8s.io/v1", 21);

    /** For a version of built-in or custom resources. */
    static LocalApi served(GroupVersion version) {
        Integer priority = GROUP_PRIORITIES.get(version.group());
        return priority == null
                ? new LocalApi(version, 1000, 100, CONTINUOUSLY)
                : new LocalApi(version, priority, VERSION_PRIORITIES.getOrDefault(version.apiVersion(), 15), ON_START);
    }

    /** For an API that another component of this process serves, such as metrics.k8s.io. */
    static LocalApi embedded(GroupVersion version) {
        return new LocalApi(version, 100, 100, ON_START);
    }

    /**
     * Reads the managed fields of an APIService. Returns empty if a user manages the APIService: it has a Service or lacks the
     * management label.
     */
    static Optional<LocalApi> of(ObjectNode apiService) {
        String management = Tree.text(apiService, "metadata", "labels", MANAGED);
        if (Tree.at(apiService, "spec", "service").isObject()
                || !(management.equals(ON_START) || management.equals(CONTINUOUSLY))) {
            return Optional.empty();
        }
        return Optional.of(new LocalApi(
                new GroupVersion(Tree.text(apiService, "spec", "group"), Tree.text(apiService, "spec", "version")),
                Tree.number(apiService, "spec", "groupPriorityMinimum"),
                Tree.number(apiService, "spec", "versionPriority"),
                management));
    }

    String name() {
        return version.version() + "." + version.group();
    }

    boolean isManagedContinuously() {
        return management.equals(CONTINUOUSLY);
    }

    /** Sets the label and the spec, and returns the object. */
    ObjectNode writeTo(ObjectNode apiService) {
        apiService.withObjectProperty("metadata").withObjectProperty("labels").put(MANAGED, management);
        ObjectNode spec = apiService.putObject("spec");
        if (!version.isCore()) {
            spec.put("group", version.group());
        }
        spec.put("version", version.version())
                .put("groupPriorityMinimum", groupPriority)
                .put("versionPriority", versionPriority);
        return apiService;
    }
}
