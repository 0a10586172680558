package io.kvorum.kinds.core;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.model.IpNetwork;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates the status of a Pod. Stateless. */
final class PodStatusRules {
    private static final List<String> CONTAINER_LISTS =
            List.of("containerStatuses", "initContainerStatuses", "ephemeralContainerStatuses");

    private PodStatusRules() {}

    static void check(Field pod) {
        Field status = pod.get("status");
        generation(status);
        for (Field condition : status.get("conditions").items()) {
            condition.get("type").reportedAt(condition.get("Type")).check(Names::qualified);
            generation(condition);
        }
        status.get("nominatedNodeName").checkUnlessEmpty(Names::dns1123Subdomain);
        addresses(status.get("podIPs"));
        addresses(status.get("hostIPs"));
        Field firstHostIp = status.get("hostIPs").item(0).get("ip");
        if (!status.get("hostIPs").isEmpty()
                && !firstHostIp.is(status.get("hostIP").text())) {
            firstHostIp.invalid("must be equal to `hostIP`");
        }
        claims(status.get("resourceClaimStatuses"), pod.get("spec", "resourceClaims"));
        for (String list : CONTAINER_LISTS) {
            status.get(list)
                    .items()
                    .forEach(container -> user(
                            container.get("user", "linux"),
                            pod.get("spec", "os", "name").is("windows")));
        }
    }

    private static void generation(Field holder) {
        if (holder.get("observedGeneration").number() < 0) {
            holder.get("observedGeneration").invalid("must be a non-negative integer");
        }
    }

    private static void addresses(Field list) {
        Set<Boolean> families = new HashSet<>();
        for (Field item : list.items()) {
            IpNetwork.address(item.get("ip").text())
                    .ifPresentOrElse(
                            address -> families.add(address.isIpv4()),
                            () -> item.get("ip").reportedAt(item).invalid(IpNetwork.NO_ADDRESS));
        }
        if (list.size() > 1 && families.size() < list.size()) {
            list.invalid("may specify no more than one IP for each IP family");
        }
    }

    private static void claims(Field statuses, Field claims) {
        Set<String> known = new HashSet<>();
        claims.items().forEach(claim -> known.add(claim.get("name").text()));
        Set<String> seen = new HashSet<>();
        for (Field status : statuses.items()) {
            Field name = status.get("name");
            if (!known.contains(name.text())) {
                name.invalid("must match the name of an entry in `spec.resourceClaims`");
            }
            if (!seen.add(name.text())) {
                name.duplicate();
            }
            status.get("resourceClaimName").reportedAt(name).checkIfPresent(Names::dns1123Subdomain);
        }
    }

    private static void user(Field linux, boolean isWindows) {
        if (linux.isPresent() && isWindows) {
            linux.forbidden("cannot be set for a windows pod");
        }
        linux.get("uid").between(0, Integer.MAX_VALUE);
        linux.get("gid").between(0, Integer.MAX_VALUE);
        linux.get("supplementalGroups").items().forEach(group -> group.between(0, Integer.MAX_VALUE));
    }

    static void checkChange(Field pod, ObjectNode before) {
        Field status = pod.get("status");
        if (Tree.has(before, "status", "qosClass")) {
            status.get("qosClass").unchanged(Tree.at(before, "status", "qosClass"));
        }
        for (String list : CONTAINER_LISTS) {
            Map<String, JsonNode> terminated = new HashMap<>();
            Tree.list(before, "status", list)
                    .forEach(old -> terminated.put(Tree.text(old, "name"), Tree.at(old, "state", "terminated")));
            for (Field container : status.get(list).items()) {
                String name = container.get("name").text();
                JsonNode old = terminated.get(name);
                if (old != null
                        && !old.isMissingNode()
                        && !container.get("state", "terminated").isPresent()
                        && !mayRestart(pod.get("spec"), list, name, Tree.number(old, "exitCode"))) {
                    container.get("state").forbidden("may not be transitioned to non-terminated state");
                }
            }
        }
    }

    private static boolean mayRestart(Field spec, String statusList, String name, long exitCode) {
        if (statusList.equals("ephemeralContainerStatuses")) {
            return false;
        }
        String policy = spec.get("restartPolicy").text();
        for (Field container : spec.get(statusList.replace("Statuses", "s")).items()) {
            if (container.get("name").is(name) && container.get("restartPolicy").isPresent()) {
                // An init container runs again when the sandbox of a pod that always restarts is replaced.
                boolean isRerun = policy.equals("Always") && statusList.equals("initContainerStatuses");
                policy = isRerun || !container.get("restartPolicyRules").isEmpty()
                        ? "Always"
                        : container.get("restartPolicy").text();
            }
        }
        return policy.equals("Always") || (policy.equals("OnFailure") && exitCode != 0);
    }
}
