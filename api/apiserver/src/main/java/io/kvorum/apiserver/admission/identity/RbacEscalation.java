package io.kvorum.apiserver.admission.identity;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.authz.Access.ToResource;
import io.kvorum.apiserver.authz.Authorizer;
import io.kvorum.apiserver.authz.Escalation;
import io.kvorum.apiserver.authz.PolicyRule;
import io.kvorum.apiserver.cluster.KnownResources;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Prevents users from granting permissions that they lack, unless they have the {@code escalate} or {@code bind} verb. Upstream checks
 * this in the storage layer, not in admission. Thread-safe.
 */
public final class RbacEscalation implements AdmissionPlugin {
    private final Authorizer authorizer;

    public RbacEscalation(Authorizer authorizer) {
        this.authorizer = authorizer;
    }

    @Override
    public void change(AdmissionRequest request) {
        boolean isWrite = request.operation() == Operation.CREATE || request.operation() == Operation.UPDATE;
        if (!isWrite
                || request.caller().isIn("system:masters")
                || !request.type().id().group().equals(KnownResources.ROLES.group())
                || changesOnlyGarbageCollection(request)) {
            return;
        }
        if (AdmissionRequests.is(request, KnownResources.ROLES)
                || AdmissionRequests.is(request, KnownResources.CLUSTER_ROLES)) {
            checkRole(request);
        } else if (AdmissionRequests.is(request, KnownResources.ROLE_BINDINGS)
                || AdmissionRequests.is(request, KnownResources.CLUSTER_ROLE_BINDINGS)) {
            checkBinding(request);
        }
    }

    /** Returns true if the request changes only owner references and finalizers, which the garbage collector must be able to remove. */
    private static boolean changesOnlyGarbageCollection(AdmissionRequest request) {
        return request.old() != null
                && withoutGarbageCollection(request.old())
                        .equals(withoutGarbageCollection(AdmissionRequests.object(request)));
    }

    private static ObjectNode withoutGarbageCollection(ObjectNode object) {
        ObjectNode rest = object.deepCopy().remove(List.of("apiVersion", "kind"));
        rest.withObjectProperty("metadata")
                .remove(List.of(
                        "ownerReferences",
                        "finalizers",
                        "managedFields",
                        "resourceVersion",
                        "uid",
                        "creationTimestamp"));
        return rest;
    }

    private void checkRole(AdmissionRequest request) {
        ObjectNode role = AdmissionRequests.object(request);
        JsonNode rules = role.path("rules");
        if (may(request, "escalate", request.type().id().resource(), request.name())) {
            return;
        }
        if (role.hasNonNull("aggregationRule")) {
            requireHeld(request, List.of(everything()));
        }
        requireHeld(request, PolicyRule.list(rules));
    }

    private void checkBinding(AdmissionRequest request) {
        ObjectNode binding = AdmissionRequests.object(request);
        JsonNode reference = binding.path("roleRef");
        boolean isClusterRole = reference.path("kind").asString("").equals("ClusterRole");
        String role = reference.path("name").asString("");
        if (may(request, "bind", isClusterRole ? "clusterroles" : "roles", role)) {
            return;
        }
        List<PolicyRule> rules = authorizer
                .rulesOf(request.namespace(), isClusterRole, role)
                .orElseThrow(() -> role.isEmpty()
                        ? AdmissionRequests.forbidden(request, "roleRef.name is required")
                        : ApiException.notFound(request.type().id(), role));
        requireHeld(request, rules);
    }

    private boolean may(AdmissionRequest request, String verb, String resource, String name) {
        return authorizer
                .decide(
                        request.caller(),
                        new ToResource(verb, KnownResources.ROLES.group(), resource, "", request.namespace(), name))
                .isAllowed();
    }

    private void requireHeld(AdmissionRequest request, List<PolicyRule> wanted) {
        Caller caller = request.caller();
        List<PolicyRule> own = authorizer.rulesFor(caller, request.namespace());
        if (!Escalation.isCheckable(own, wanted)) {
            throw AdmissionRequests.forbidden(
                    request,
                    ("the role is too large to check for privilege escalation (at most %d combinations of verb, API group,"
                                    + " resource and name); split it, or use an account with the escalate and bind verbs")
                            .formatted(Escalation.MAX_PERMISSIONS));
        }
        List<PolicyRule> missing = Escalation.firstNotCovered(own, wanted);
        if (!missing.isEmpty()) {
            throw AdmissionRequests.forbidden(request, Escalation.text(caller, missing));
        }
    }

    private static PolicyRule everything() {
        return new PolicyRule(List.of("*"), List.of("*"), List.of("*"), List.of(), List.of());
    }
}
