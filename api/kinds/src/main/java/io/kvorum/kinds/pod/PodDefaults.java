package io.kvorum.kinds.pod;

import static io.kvorum.apimachinery.tree.Tree.ensureObject;
import static io.kvorum.apimachinery.tree.Tree.fill;
import static io.kvorum.apimachinery.tree.Tree.objectAt;
import static io.kvorum.apimachinery.tree.Tree.objects;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import java.util.List;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The defaults of pods and pod templates. */
public final class PodDefaults {
    private static final List<String> WITH_PORTS = List.of("containers", "initContainers");

    private PodDefaults() {}

    public static void pod(ObjectNode pod) {
        ObjectNode spec = ensureObject(pod, "spec");
        podSpec(spec);
        fill(spec, "enableServiceLinks", true);
        for (String list : WITH_PORTS) {
            objects(spec, list).forEach(container -> requestsFromLimits(container, _ -> true));
        }
        // A stored pod keeps the pod-level resources that it was scheduled with.
        if (!Tree.has(pod, "metadata", "creationTimestamp")) {
            PodLevelResources.fill(spec);
        }
        requestsFromLimits(spec, PodLevelResources::isSupported);
        if (Tree.flag(spec, "hostNetwork")) {
            hostPorts(spec);
        }
        if (Tree.number(spec, "terminationGracePeriodSeconds") < 0) {
            spec.put("terminationGracePeriodSeconds", 1);
        }
        objectAt(pod, "status").ifPresent(PodDefaults::podIps);
    }

    /** Fills in {@code podIP} and {@code podIPs} from each other; if they disagree, {@code podIP} wins. */
    private static void podIps(ObjectNode status) {
        String ip = Tree.text(status, "podIP");
        String first = Tree.text(status.path("podIPs").path(0), "ip");
        if (!ip.isEmpty() && !ip.equals(first)) {
            status.putArray("podIPs").addObject().put("ip", ip);
        } else if (!first.isEmpty()) {
            status.put("podIP", first);
        }
    }

    /** Adds the values of a new pod's labels to the selectors whose {@code matchLabelKeys} or {@code mismatchLabelKeys} name them. */
    public static void mergeLabelKeys(ObjectNode pod) {
        Field spec = Field.root(pod, new ValidationErrors()).get("spec");
        JsonNode labels = Tree.at(pod, "metadata", "labels");
        List<Field> holders = SchedulingRules.podAffinityTerms(spec);
        holders.addAll(spec.get("topologySpreadConstraints").items());
        for (Field holder : holders) {
            if (holder.get("labelSelector").value() instanceof ObjectNode selector) {
                require(selector, holder.get("matchLabelKeys").texts(), "In", labels);
                require(selector, holder.get("mismatchLabelKeys").texts(), "NotIn", labels);
            }
        }
    }

    private static void require(ObjectNode selector, List<String> keys, String operator, JsonNode labels) {
        keys.stream()
                .filter(labels::has)
                .forEach(key -> selector.withArrayProperty("matchExpressions")
                        .addObject()
                        .put("key", key)
                        .put("operator", operator)
                        .putArray("values")
                        .add(Tree.text(labels, key)));
    }

    /** Fills in the field {@code template} of a workload's spec or of a PodTemplate. */
    public static void templateOf(ObjectNode holder) {
        podSpec(ensureObject(ensureObject(holder, "template"), "spec"));
    }

    /** A workload without labels gets those of its pod template. */
    public static void labelsFromTemplate(ObjectNode workload) {
        JsonNode labels = Tree.at(workload, "spec", "template", "metadata", "labels");
        if (!labels.isEmpty() && Tree.at(workload, "metadata", "labels").isEmpty()) {
            ensureObject(workload, "metadata").set("labels", labels.deepCopy());
        }
    }

    private static void podSpec(ObjectNode spec) {
        objects(spec, "initContainers").forEach(ContainerDefaults::container);
        objects(spec, "containers").forEach(ContainerDefaults::container);
        objects(spec, "ephemeralContainers").forEach(ContainerDefaults::container);
        objects(spec, "volumes").forEach(VolumeDefaults::volume);
        fill(spec, "restartPolicy", "Always");
        fill(spec, "terminationGracePeriodSeconds", 30);
        fill(spec, "dnsPolicy", "ClusterFirst");
        fill(spec, "schedulerName", "default-scheduler");
        ensureObject(spec, "securityContext");
        serviceAccount(spec);
    }

    /** Keeps the deprecated field in sync with the new one, because clients may read either. */
    private static void serviceAccount(ObjectNode spec) {
        String name = Tree.text(spec, "serviceAccountName");
        String old = Tree.text(spec, "serviceAccount");
        if (!name.isEmpty()) {
            spec.put("serviceAccount", name);
        } else if (!old.isEmpty()) {
            spec.put("serviceAccountName", old);
        }
    }

    /** Sets the request of each resource that has a limit but no request to that limit. */
    private static void requestsFromLimits(ObjectNode holder, Predicate<String> names) {
        if (holder.get("resources") instanceof ObjectNode resources) {
            Tree.at(resources, "limits").forEachEntry((name, limit) -> {
                if (names.test(name)) {
                    ensureObject(resources, "requests").putIfAbsent(name, limit);
                }
            });
        }
    }

    private static void hostPorts(ObjectNode spec) {
        for (String list : WITH_PORTS) {
            for (ObjectNode container : objects(spec, list)) {
                objects(container, "ports").stream()
                        .filter(port -> Tree.number(port, "hostPort") == 0)
                        .forEach(port -> port.set("hostPort", Tree.whole(Tree.number(port, "containerPort"))));
            }
        }
    }
}
