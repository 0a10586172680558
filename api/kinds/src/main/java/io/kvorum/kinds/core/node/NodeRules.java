package io.kvorum.kinds.core.node;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.core.JsonText;
import io.kvorum.kinds.core.ResourceLists;
import io.kvorum.model.IpNetwork;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates Nodes. */
final class NodeRules implements KindRules {
    private static final String TAINTS = "scheduler.alpha.kubernetes.io/taints";
    private static final String AVOID_PODS = "scheduler.alpha.kubernetes.io/preferAvoidPods";
    private static final List<String> EFFECTS = List.of("NoSchedule", "PreferNoSchedule", "NoExecute");

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        taints(spec.get("taints").reportedAt("metadata.taints"));
        annotations(Field.root(object, problems).get("metadata", "annotations"));
        Field cidrs = spec.get("podCIDRs");
        long families = cidrs.texts().stream()
                .flatMap(cidr -> IpNetwork.cidr(cidr).stream())
                .map(IpNetwork::isIpv4)
                .distinct()
                .count();
        if (cidrs.size() > 1 && families < cidrs.size()) {
            cidrs.invalid("may specify no more than one CIDR for each IP family");
        }
    }

    private static void annotations(Field annotations) {
        Field taints = annotations.get(TAINTS);
        if (!taints.isEmpty()) {
            JsonText.parse(taints.text())
                    .filter(parsed -> parsed.isArray() || parsed.isNull())
                    .ifPresentOrElse(
                            parsed -> taints(Field.of(parsed, taints.place(), taints.problems())),
                            () -> annotations.problems().invalid(annotations.place(), TAINTS, "must be a JSON list"));
        }
        Field avoided = annotations.get(AVOID_PODS);
        if (!avoided.isEmpty() && !JsonText.isObject(avoided.text())) {
            annotations.problems().invalid(annotations.get("AvoidPods").place(), AVOID_PODS, "must be a JSON object");
        }
    }

    private static void taints(Field taints) {
        Set<List<String>> seen = new HashSet<>();
        for (Field taint : taints.items()) {
            taint.get("key").check(Names::qualified);
            taint.get("value").check(Names::labelValue);
            taint.get("effect").requireOneOf(EFFECTS);
            if (!seen.add(List.of(taint.get("key").text(), taint.get("effect").text()))) {
                taint.duplicate();
            }
        }
    }

    @Override
    public void checkNew(ObjectNode object, ValidationErrors problems) {
        resources(Field.root(object, problems).get("status"));
    }

    private static void resources(Field status) {
        for (String list : List.of("capacity", "allocatable")) {
            for (String name : status.get(list).value().propertyNames()) {
                ResourceLists.checkQuantity(name, status.get(list, name));
            }
        }
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        Field old = Field.root(before, problems).get("spec");
        for (String name : List.of("podCIDRs", "providerID")) {
            if (!old.get(name).isEmpty()
                    && !(name.equals("podCIDRs") && addsFamily(object, before))
                    && !spec.get(name).value().equals(old.get(name).value())) {
                spec.get(name)
                        .forbidden("node updates may not change %s except from \"\" to valid"
                                .formatted(name.replace("CIDRs", "CIDR")));
            }
        }
        if (!spec.get("externalID").is(old.get("externalID").text())) {
            spec.get("externalID").forbidden("may not be updated");
        }
    }

    @Override
    public void checkStatus(ObjectNode object, ValidationErrors problems) {
        Field status = Field.root(object, problems).get("status");
        resources(status);
        Set<JsonNode> addresses = new HashSet<>();
        for (Field address : status.get("addresses").items()) {
            if (!addresses.add(address.value())) {
                address.duplicate();
            }
        }
    }

    @Override
    public void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {
        if (!Tree.text(object, "spec", "externalID").isEmpty()) {
            warnings.add("spec.externalID: this field is deprecated, and is unused by Kubernetes");
        }
    }

    /** Unlike upstream, lets a Node get a pod CIDR of the second IP family, if the same update names it in an annotation. */
    private static boolean addsFamily(ObjectNode object, ObjectNode before) {
        List<String> extended = new ArrayList<>(Tree.texts(Tree.at(before, "spec"), "podCIDRs"));
        extended.add(Tree.text(object, "metadata", "annotations", "kvorum.io/added-pod-cidr"));
        return extended.equals(Tree.texts(Tree.at(object, "spec"), "podCIDRs"));
    }
}
