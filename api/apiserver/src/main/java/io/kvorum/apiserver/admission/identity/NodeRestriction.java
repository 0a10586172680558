package io.kvorum.apiserver.admission.identity;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.authz.Authorizer;
import io.kvorum.apiserver.authz.PodReferences;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Limits a node to modifying its own Node and pods, and prevents it from attracting other pods with labels or taints. Thread-safe. */
public final class NodeRestriction implements AdmissionPlugin {
    private static final String USER_PREFIX = "system:node:";
    static final String MIRROR = "kubernetes.io/config.mirror";
    private static final List<String> SIZE =
            List.of("capacity", "conditions", "allocatedResources", "allocatedResourceStatuses");
    private static final GroupVersionResource LEASES = new GroupVersionResource("coordination.k8s.io", "v1", "leases");
    private static final GroupVersionResource CSI_NODES = new GroupVersionResource("storage.k8s.io", "v1", "csinodes");

    private final ClusterObjects objects;
    private final NodeTokenRule tokens;

    public NodeRestriction(ClusterObjects objects, Authorizer authorizer) {
        this.objects = objects;
        this.tokens = new NodeTokenRule(objects, authorizer);
    }

    @Override
    public void change(AdmissionRequest request) {
        Caller caller = request.caller();
        if (!isNode(caller)) {
            return;
        }
        String node = caller.user().substring(USER_PREFIX.length());
        if (AdmissionRequests.isPartOf(request, KnownResources.PODS)) {
            checkPod(request, node);
        } else if (AdmissionRequests.isPartOf(request, KnownResources.NODES)) {
            checkNode(request, node);
        } else if (AdmissionRequests.isPartOf(request, KnownResources.SERVICE_ACCOUNTS)
                && request.subresource().equals("token")) {
            tokens.require(request, node);
        } else if (AdmissionRequests.isPartOf(request, KnownResources.VOLUME_CLAIMS)) {
            checkClaim(request, node);
        } else if (AdmissionRequests.isPartOf(request, LEASES) || AdmissionRequests.isPartOf(request, CSI_NODES)) {
            requireName(request, node);
        }
    }

    static boolean isNode(Caller caller) {
        return caller.isIn("system:nodes") && caller.user().startsWith(USER_PREFIX);
    }

    private void checkPod(AdmissionRequest request, String node) {
        switch (request.subresource()) {
            case "" -> {
                switch (request.operation()) {
                    case CREATE -> checkNewPod(request, node);
                    case DELETE -> requireOnNode(request, AdmissionRequests.old(request), node, "delete");
                    case UPDATE, CONNECT ->
                        throw AdmissionRequests.forbidden(
                                request,
                                "unexpected operation \"%s\", node \"%s\" can only create and delete mirror pods"
                                        .formatted(request.operation(), node));
                }
            }
            case "status" -> {
                requireOnNode(request, AdmissionRequests.old(request), node, "update pod status for");
                if (!labels(AdmissionRequests.object(request)).equals(labels(AdmissionRequests.old(request)))) {
                    throw AdmissionRequests.forbidden(
                            request, "node \"%s\" cannot update labels through pod status".formatted(node));
                }
                if (!claims(AdmissionRequests.object(request)).equals(claims(AdmissionRequests.old(request)))) {
                    throw AdmissionRequests.forbidden(
                            request, "node \"%s\" cannot update resource claim statuses".formatted(node));
                }
            }
            case "eviction" -> checkEviction(request, node);
            default ->
                throw AdmissionRequests.forbidden(
                        request,
                        "unexpected pod subresource \"%s\", only 'status' and 'eviction' are allowed"
                                .formatted(request.subresource()));
        }
    }

    private void checkEviction(AdmissionRequest request, String node) {
        objects.find(KnownResources.PODS, request.namespace(), request.name())
                .ifPresent(pod -> requireOnNode(request, pod, node, "evict"));
    }

    private void checkNewPod(AdmissionRequest request, String node) {
        ObjectNode pod = AdmissionRequests.object(request);
        if (!pod.path("metadata").path("annotations").has(MIRROR)) {
            throw AdmissionRequests.forbidden(
                    request,
                    "pod does not have \"%s\" annotation, node \"%s\" can only create mirror pods"
                            .formatted(MIRROR, node));
        }
        requireOnNode(request, pod, node, "create");
        requireOwnedByNode(request, pod, node);
        referencedKind(pod).ifPresent(kind -> {
            throw AdmissionRequests.forbidden(
                    request, "node \"%s\" can not create pods that reference %s".formatted(node, kind));
        });
        new MirrorPodLabelRule(objects).require(request, node);
    }

    private static void requireOwnedByNode(AdmissionRequest request, ObjectNode pod, String node) {
        List<ObjectNode> owners = Tree.objects(pod, "metadata", "ownerReferences");
        boolean isOwnedByNode = owners.size() == 1
                && Tree.text(owners.getFirst(), "apiVersion").equals("v1")
                && Tree.text(owners.getFirst(), "kind").equals("Node")
                && Tree.text(owners.getFirst(), "name").equals(node)
                && !Tree.flag(owners.getFirst(), "blockOwnerDeletion");
        if (!isOwnedByNode) {
            throw AdmissionRequests.forbidden(
                    request, "node \"%s\" can only create pods with an owner reference set to itself".formatted(node));
        }
        // A ReplicaSet would adopt a pod without a controller, and delete one of its own pods.
        if (!Tree.flag(owners.getFirst(), "controller")) {
            throw AdmissionRequests.forbidden(
                    request,
                    "node \"%s\" can only create pods with a controller owner reference set to itself".formatted(node));
        }
    }

    /**
     * Returns the kind of an object that the pod references, if any. The node authorizer grants access to every object that {@link
     * PodReferences} finds, so a mirror pod must not reference any.
     */
    private static Optional<String> referencedKind(ObjectNode pod) {
        PodReferences references = PodReferences.of(pod);
        List<ObjectNode> volumes = Tree.objects(pod, "spec", "volumes");
        Map<String, Boolean> found = new LinkedHashMap<>();
        found.put(
                "a service account",
                !Tree.text(pod, "spec", "serviceAccountName").isEmpty()
                        || NodeTokenRule.tokenProjections(pod).findAny().isPresent());
        found.put("secrets", !references.secrets().isEmpty());
        found.put("configmaps", !references.configMaps().isEmpty());
        found.put("persistentvolumeclaims", !references.claims().isEmpty());
        found.put(
                "resourceclaims",
                !Tree.list(pod, "spec", "resourceClaims").isEmpty()
                        || !references.resourceClaims().isEmpty());
        found.put("csidrivers (via CSI volumes)", volumes.stream().anyMatch(volume -> volume.has("csi")));
        return found.keySet().stream().filter(found::get).findFirst();
    }

    private static void requireOnNode(AdmissionRequest request, JsonNode pod, String node, String doing) {
        String where = pod.path("spec").path("nodeName").asString("");
        if (!where.equals(node)) {
            throw AdmissionRequests.forbidden(
                    request, "node \"%s\" can only %s pods with spec.nodeName set to itself".formatted(node, doing));
        }
    }

    private static void checkNode(AdmissionRequest request, String node) {
        requireName(request, node);
        if (request.operation() == Operation.DELETE || request.operation() == Operation.CONNECT) {
            return;
        }
        ObjectNode object = AdmissionRequests.object(request);
        JsonNode old = request.old() == null ? object.objectNode() : request.old();
        checkLabels(request, labels(object), labels(old), node);
        boolean changesTaints = request.operation() == Operation.UPDATE
                && !object.path("spec").path("taints").equals(old.path("spec").path("taints"));
        if (changesTaints) {
            throw AdmissionRequests.forbidden(request, "node \"%s\" is not allowed to modify taints".formatted(node));
        }
        // An owner reference could make the garbage collector delete the Node, which the node itself is not allowed to
        // do.
        if (!Tree.list(object, "metadata", "ownerReferences").equals(Tree.list(old, "metadata", "ownerReferences"))) {
            throw AdmissionRequests.forbidden(
                    request, "node \"%s\" is not allowed to modify ownerReferences".formatted(node));
        }
    }

    /** A node may update only the capacity and resize status of its pods' claims. */
    private static void checkClaim(AdmissionRequest request, String node) {
        if (request.operation() != Operation.UPDATE || !request.subresource().equals("status")) {
            throw AdmissionRequests.forbidden(
                    request, "node \"%s\" can only update the status of a persistentvolumeclaim".formatted(node));
        }
        if (!withoutSize(AdmissionRequests.object(request)).equals(withoutSize(AdmissionRequests.old(request)))) {
            throw AdmissionRequests.forbidden(
                    request,
                    "node \"%s\" is not allowed to update fields other than status.quantity and status.conditions"
                            .formatted(node));
        }
    }

    private static ObjectNode withoutSize(ObjectNode claim) {
        ObjectNode rest = claim.deepCopy();
        rest.withObjectProperty("metadata").remove(List.of("resourceVersion", "managedFields"));
        rest.withObjectProperty("status").remove(SIZE);
        return rest;
    }

    private static void requireName(AdmissionRequest request, String node) {
        boolean isNamed = request.operation() == Operation.CREATE
                ? Fields.name(AdmissionRequests.object(request)).equals(node)
                : request.name().equals(node);
        if (!isNamed) {
            throw AdmissionRequests.forbidden(
                    request,
                    "node \"%s\" is not allowed to modify %s \"%s\""
                            .formatted(node, request.type().singular(), request.name()));
        }
    }

    private static void checkLabels(AdmissionRequest request, JsonNode labels, JsonNode old, String node) {
        TreeSet<String> changed = new TreeSet<>();
        labels.properties().forEach(label -> {
            if (!label.getValue().equals(old.get(label.getKey()))) {
                changed.add(label.getKey());
            }
        });
        old.properties().forEach(label -> {
            if (!labels.has(label.getKey())) {
                changed.add(label.getKey());
            }
        });
        changed.removeIf(NodeLabels::mayBeSetByNode);
        if (!changed.isEmpty()) {
            String rejected = request.operation() == Operation.CREATE
                    ? "node \"%s\" is not allowed to set the following labels: ".formatted(node)
                    : "is not allowed to modify labels: ";
            throw AdmissionRequests.forbidden(request, rejected + String.join(", ", changed));
        }
    }

    /** Returns the pod's resource claim statuses, which give the node read access to the claims they name. */
    private static JsonNode claims(JsonNode pod) {
        return pod.path("status").path("resourceClaimStatuses");
    }

    private static JsonNode labels(JsonNode object) {
        return object.path("metadata").path("labels");
    }
}
