package io.kvorum.kinds.flowcontrol;

import io.kvorum.apimachinery.tree.Tree;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The default FlowSchemas and PriorityLevelConfigurations, with upstream's values. The spec of the mandatory ones is immutable;
 * administrators may change the suggested ones. Thread-safe; the caller owns the returned trees.
 */
public final class StandardFlowControl {
    /** The annotation that controls whether the API servers reset an object's spec to the default. */
    public static final String AUTO_UPDATE = "apf.kubernetes.io/autoupdate-spec";

    private static final String API_VERSION = "flowcontrol.apiserver.k8s.io/v1";
    private static final List<String> MANDATORY = List.of("exempt", "catch-all");
    private static final String CONTROLLER_MANAGER = "system:kube-controller-manager";
    private static final String SCHEDULER = "system:kube-scheduler";
    private static final String NODES = "system:nodes";
    private static final int QUEUE_LENGTH = 50;

    private StandardFlowControl() {}

    /** Returns true if the named object is needed to classify requests. The spec of such an object is immutable. */
    public static boolean isMandatory(String name) {
        return MANDATORY.contains(name);
    }

    public static List<ObjectNode> priorityLevels() {
        return List.of(
                exempt(),
                limited("catch-all", 5, 0, Optional.empty()),
                limited("system", 30, 33, queues(64, 6)),
                limited("node-high", 40, 25, queues(64, 6)),
                limited("leader-election", 10, 0, queues(16, 4)),
                limited("workload-high", 40, 50, queues(128, 6)),
                limited("workload-low", 100, 90, queues(128, 6)),
                limited("global-default", 20, 50, queues(128, 6)));
    }

    private static ObjectNode exempt() {
        ObjectNode level = object("PriorityLevelConfiguration", "exempt");
        level.withObjectProperty("spec")
                .put("type", "Exempt")
                .putObject("exempt")
                .put("nominalConcurrencyShares", 0)
                .put("lendablePercent", 0);
        return level;
    }

    private static Optional<ObjectNode> queues(int queues, int handSize) {
        return Optional.of(
                Tree.object().put("queues", queues).put("handSize", handSize).put("queueLengthLimit", QUEUE_LENGTH));
    }

    /** @param queuing empty if requests are not queued */
    private static ObjectNode limited(String name, int shares, int lendablePercent, Optional<ObjectNode> queuing) {
        ObjectNode level = object("PriorityLevelConfiguration", name);
        ObjectNode limited =
                level.withObjectProperty("spec").put("type", "Limited").putObject("limited");
        limited.put("nominalConcurrencyShares", shares).put("lendablePercent", lendablePercent);
        ObjectNode response = limited.putObject("limitResponse").put("type", queuing.isEmpty() ? "Reject" : "Queue");
        queuing.ifPresent(queues -> response.set("queuing", queues));
        return level;
    }

    public static List<ObjectNode> flowSchemas() {
        ObjectNode anyone = subjects(group("system:unauthenticated"), group("system:authenticated"));
        ObjectNode systemAccounts = subjects(account("kube-system", "*"));
        return List.of(
                schema("exempt", "exempt", 1, "", everything(subjects(group("system:masters")))),
                schema("probes", "exempt", 2, "", healthPages(anyone.deepCopy())),
                schema(
                        "system-leader-election",
                        "leader-election",
                        100,
                        "ByUser",
                        resources(
                                subjects(user(CONTROLLER_MANAGER), user(SCHEDULER), account("kube-system", "*")),
                                List.of("get", "create", "update"),
                                "coordination.k8s.io",
                                List.of("leases"),
                                false)),
                schema("system-node-high", "node-high", 400, "ByUser", healthOfNodes()),
                schema("system-nodes", "system", 500, "ByUser", everything(subjects(group(NODES)))),
                schema(
                        "kube-controller-manager",
                        "workload-high",
                        800,
                        "ByNamespace",
                        everything(subjects(user(CONTROLLER_MANAGER)))),
                schema("kube-scheduler", "workload-high", 800, "ByNamespace", everything(subjects(user(SCHEDULER)))),
                schema("kube-system-service-accounts", "workload-high", 900, "ByNamespace", everything(systemAccounts)),
                schema(
                        "service-accounts",
                        "workload-low",
                        9000,
                        "ByUser",
                        everything(subjects(group("system:serviceaccounts")))),
                schema("global-default", "global-default", 9900, "ByUser", everything(anyone.deepCopy())),
                schema("catch-all", "catch-all", 10_000, "ByUser", everything(anyone)));
    }

    /** @param distinguisher empty if all matching requests form one flow */
    private static ObjectNode schema(String name, String level, int precedence, String distinguisher, ObjectNode rule) {
        ObjectNode schema = object("FlowSchema", name);
        ObjectNode spec = schema.withObjectProperty("spec");
        spec.put("matchingPrecedence", precedence)
                .putObject("priorityLevelConfiguration")
                .put("name", level);
        if (!distinguisher.isEmpty()) {
            spec.putObject("distinguisherMethod").put("type", distinguisher);
        }
        spec.putArray("rules").add(rule);
        return schema;
    }

    private static ObjectNode healthOfNodes() {
        ObjectNode rule = resources(subjects(group(NODES)), List.of("*"), "", List.of("nodes", "nodes/status"), true);
        ObjectNode leases = resources(Tree.object(), List.of("*"), "coordination.k8s.io", List.of("leases"), false);
        rule.withArrayProperty("resourceRules")
                .add(Tree.at(leases, "resourceRules").get(0));
        return rule;
    }

    private static ObjectNode everything(ObjectNode rule) {
        resources(rule, List.of("*"), "*", List.of("*"), true);
        return urls(rule, "*", List.of("*"));
    }

    private static ObjectNode healthPages(ObjectNode rule) {
        return urls(rule, "get", List.of("/healthz", "/readyz", "/livez"));
    }

    private static ObjectNode resources(
            ObjectNode rule, List<String> verbs, String group, List<String> resources, boolean isClusterScoped) {
        ObjectNode added = rule.withArrayProperty("resourceRules").addObject();
        texts(added, "verbs", verbs);
        texts(added, "apiGroups", List.of(group));
        texts(added, "resources", resources);
        if (isClusterScoped) {
            added.put("clusterScope", true);
        }
        texts(added, "namespaces", List.of("*"));
        return rule;
    }

    private static ObjectNode urls(ObjectNode rule, String verb, List<String> urls) {
        ObjectNode added = rule.withArrayProperty("nonResourceRules").addObject();
        texts(added, "verbs", List.of(verb));
        texts(added, "nonResourceURLs", urls);
        return rule;
    }

    private static void texts(ObjectNode target, String field, List<String> values) {
        ArrayNode list = target.putArray(field);
        values.forEach(list::add);
    }

    private static ObjectNode subjects(ObjectNode... subjects) {
        ObjectNode rule = Tree.object();
        rule.putArray("subjects").addAll(Stream.of(subjects).toList());
        return rule;
    }

    private static ObjectNode user(String name) {
        return subject("User", "user", Tree.object().put("name", name));
    }

    private static ObjectNode group(String name) {
        return subject("Group", "group", Tree.object().put("name", name));
    }

    private static ObjectNode account(String namespace, String name) {
        ObjectNode named = Tree.object().put("namespace", namespace).put("name", name);
        return subject("ServiceAccount", "serviceAccount", named);
    }

    private static ObjectNode subject(String kind, String field, ObjectNode named) {
        ObjectNode subject = Tree.object().put("kind", kind);
        subject.set(field, named);
        return subject;
    }

    private static ObjectNode object(String kind, String name) {
        ObjectNode object = Tree.object().put("apiVersion", API_VERSION).put("kind", kind);
        object.putObject("metadata").put("name", name).putObject("annotations").put(AUTO_UPDATE, "true");
        return object;
    }
}
