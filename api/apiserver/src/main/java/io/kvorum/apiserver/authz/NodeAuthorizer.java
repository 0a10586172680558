package io.kvorum.apiserver.authz;

import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.authz.Access.ToPath;
import io.kvorum.apiserver.authz.Access.ToResource;
import io.kvorum.apiserver.authz.Decision.Allowed;
import io.kvorum.apiserver.authz.Decision.Rejected;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.KnownResources;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** Authorizes kubelets, which may read only the objects that their own pods reference. Thread-safe. */
final class NodeAuthorizer {
    private static final String PREFIX = "system:node:";
    private static final List<String> READS = List.of("get", "list", "watch");
    private static final Decision ALLOWED = new Allowed("node");

    private final NodeGraph feed;
    private final ClusterObjects objects;
    private final List<PolicyRule> rules;

    /** @param rules the permissions of every node, regardless of its pods */
    NodeAuthorizer(NodeGraph feed, ClusterObjects objects, List<PolicyRule> rules) {
        this.feed = feed;
        this.objects = objects;
        this.rules = List.copyOf(rules);
    }

    /** Returns the node name if the caller is a node. */
    static Optional<String> nodeName(Caller caller) {
        return caller.isIn("system:nodes") && caller.user().startsWith(PREFIX)
                ? Optional.of(caller.user().substring(PREFIX.length())).filter(name -> !name.isEmpty())
                : Optional.empty();
    }

    Decision decide(Caller caller, Access access) {
        Optional<String> node = nodeName(caller);
        if (node.isEmpty()) {
            return new Rejected("");
        }
        return switch (access) {
            case ToResource to -> decide(node.get(), to);
            case ToPath to -> byRules(to);
        };
    }

    private Decision decide(String node, ToResource to) {
        return switch (to.group() + "/" + to.resource()) {
            case "/pods" -> READS.contains(to.verb()) ? readPods(node, to) : byRules(to);
            case "/nodes" -> READS.contains(to.verb()) ? readNode(node, to) : byRules(to);
            case "/secrets", "/configmaps" -> readReferenced(node, to);
            case "/persistentvolumeclaims" ->
                to.subresource().equals("status") && List.of("update", "patch").contains(to.verb())
                        ? referenced(node, to)
                        : getReferenced(node, to);
            case "resource.k8s.io/resourceclaims" -> getReferenced(node, to);
            case "/persistentvolumes" -> getVolume(node, to);
            case "storage.k8s.io/volumeattachments" -> getAttachment(node, to);
            case "/serviceaccounts" -> to.verb().equals("get") ? getReferenced(node, to) : createToken(node, to);
            case "resource.k8s.io/resourceslices" -> new Rejected("the kubelet does not manage ResourceSlices");
            case "coordination.k8s.io/leases" -> ownLease(node, to);
            case "storage.k8s.io/csinodes" ->
                own(node, to, "can only access CSINode with the same name as the requesting node");
            default -> byRules(to);
        };
    }

    private Decision byRules(Access access) {
        return rules.stream().anyMatch(rule -> rule.allows(access)) ? ALLOWED : new Rejected("");
    }

    private Decision readPods(String node, ToResource to) {
        if (!to.verb().equals("get")) {
            return to.node().equals(node)
                    ? byRules(to)
                    : new Rejected("can only list/watch pods with spec.nodeName field selector");
        }
        // A node may learn that a pod, such as a static pod's mirror, does not exist.
        boolean isOfOther = objects.find(KnownResources.PODS, to.namespace(), to.name())
                .filter(pod -> !pod.path("spec").path("nodeName").asString("").equals(node))
                .isPresent();
        return isOfOther ? unrelated(node) : byRules(to);
    }

    private Decision readNode(String node, ToResource to) {
        if (to.name().equals(node)) {
            return byRules(to);
        }
        String what = to.name().isEmpty() ? "all nodes" : "'" + to.name() + "'";
        return new Rejected("node '%s' cannot read %s, only its own Node object".formatted(node, what));
    }

    private Decision readReferenced(String node, ToResource to) {
        if (!READS.contains(to.verb()) || !to.subresource().isEmpty()) {
            return new Rejected("can only read resources of this type");
        }
        if (to.namespace().isEmpty()) {
            return new Rejected("can only read namespaced object of this type");
        }
        if (to.name().isEmpty()) {
            return new Rejected("No Object name found");
        }
        return referenced(node, to);
    }

    private Decision getReferenced(String node, ToResource to) {
        return to.verb().equals("get") && to.subresource().isEmpty()
                ? referenced(node, to)
                : new Rejected("can only get individual resources of this type");
    }

    private Decision referenced(String node, ToResource to) {
        boolean isNeeded = feed.needs(node, to.resource(), to.namespace(), to.name())
                || (to.resource().equals("secrets") && isOfOwnVolume(node, to));
        return isNeeded ? ALLOWED : unrelated(node);
    }

    private boolean isOfOwnVolume(String node, ToResource secret) {
        return objects.list(KnownResources.VOLUMES, "").stream()
                .anyMatch(volume ->
                        VolumeSecrets.include(volume, secret.namespace(), secret.name()) && needsVolume(node, volume));
    }

    private boolean needsVolume(String node, JsonNode volume) {
        JsonNode claim = volume.path("spec").path("claimRef");
        return feed.needs(
                node,
                "persistentvolumeclaims",
                claim.path("namespace").asString(""),
                claim.path("name").asString(""));
    }

    private Decision getVolume(String node, ToResource to) {
        if (!to.verb().equals("get") || !to.subresource().isEmpty()) {
            return new Rejected("can only get individual resources of this type");
        }
        boolean isNeeded = objects.find(KnownResources.VOLUMES, "", to.name())
                .filter(volume -> needsVolume(node, volume))
                .isPresent();
        return isNeeded ? ALLOWED : unrelated(node);
    }

    private Decision getAttachment(String node, ToResource to) {
        boolean isOwn = to.verb().equals("get")
                && objects.find(KnownResources.VOLUME_ATTACHMENTS, "", to.name())
                        .filter(attachment -> attachment
                                .path("spec")
                                .path("nodeName")
                                .asString("")
                                .equals(node))
                        .isPresent();
        return isOwn ? ALLOWED : unrelated(node);
    }

    private Decision createToken(String node, ToResource to) {
        if (!to.verb().equals("create")
                || !to.subresource().equals("token")
                || to.name().isEmpty()) {
            return new Rejected("can only create tokens for individual service accounts");
        }
        return referenced(node, to);
    }

    private static Decision ownLease(String node, ToResource to) {
        if (!to.namespace().equals("kube-node-lease")) {
            return new Rejected("can only access leases in the \"kube-node-lease\" system namespace");
        }
        return own(node, to, "can only access node lease with the same name as the requesting node");
    }

    /** Authorizes access to the node's own object. A create request has the name in its body, which NodeRestriction checks. */
    private static Decision own(String node, ToResource to, String otherwise) {
        boolean isVerb = List.of("get", "create", "update", "patch", "delete").contains(to.verb());
        boolean isName = to.name().equals(node)
                || (to.verb().equals("create") && to.name().isEmpty());
        return isVerb && isName ? ALLOWED : new Rejected(otherwise);
    }

    private static Decision unrelated(String node) {
        return new Rejected("no relationship found between node '%s' and this object".formatted(node));
    }
}
