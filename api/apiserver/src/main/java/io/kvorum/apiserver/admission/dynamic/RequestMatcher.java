package io.kvorum.apiserver.admission.dynamic;

import io.kvorum.apimachinery.selector.LabelSelector;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.kinds.Kinds;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Matches one request against webhooks and policies. Lookups happen only after a rule matches, and are cached. Not thread-safe. */
public final class RequestMatcher {
    /**
     * The API group that is exempt from webhooks and policies, so that a webhook or policy that rejects everything can still be
     * repaired.
     */
    private static final String EXEMPT_GROUP = "admissionregistration.k8s.io";

    private final AdmissionRequest request;
    private final Kinds kinds;
    private final ClusterObjects objects;
    private @Nullable List<ResourceType> equivalents;
    private @Nullable ObjectNode namespace;

    public RequestMatcher(AdmissionRequest request, Kinds kinds, ClusterObjects objects) {
        this.request = request;
        this.kinds = kinds;
        this.objects = objects;
    }

    /** Returns true if no webhook or policy applies to the request. */
    public static boolean isExempt(AdmissionRequest request) {
        return request.type().id().group().equals(EXEMPT_GROUP);
    }

    /**
     * Returns the API version of the resource that the criteria match; empty if they do not match the request.
     *
     * @throws ApiException 404 if the match depends on the labels of a namespace that does not exist
     */
    public Optional<ResourceType> find(MatchCriteria criteria) {
        return named(criteria.rules(), criteria)
                .filter(_ -> named(criteria.exceptions(), criteria).isEmpty())
                .filter(_ -> isObjectMeant(criteria.objects()) && isNamespaceMeant(criteria.namespaces()));
    }

    private Optional<ResourceType> named(List<Rule> rules, MatchCriteria criteria) {
        if (rules.stream().anyMatch(rule -> rule.matches(request, request.type()))) {
            return Optional.of(request.type());
        }
        if (rules.isEmpty() || !criteria.hasEquivalents()) {
            return Optional.empty();
        }
        return rules.stream()
                .flatMap(rule -> equivalents().stream().filter(type -> rule.matches(request, type)))
                .findFirst();
    }

    /** Returns the other groups and versions that share the resource's storage. */
    private List<ResourceType> equivalents() {
        if (equivalents == null) {
            ResourceType own = request.type();
            equivalents = own.storagePrefix().isEmpty()
                    ? List.of()
                    : kinds.resources().stream()
                            .filter(type -> type.storagePrefix().equals(own.storagePrefix()) && !type.equals(own))
                            .toList();
        }
        return equivalents;
    }

    private boolean isObjectMeant(LabelSelector selector) {
        return selector.isEverything() || hasLabels(selector, request.object()) || hasLabels(selector, request.old());
    }

    private static boolean hasLabels(LabelSelector selector, @Nullable ObjectNode object) {
        return object != null && selector.matches(Tree.textMap(object, "metadata", "labels"));
    }

    /** Returns true if the selector matches the request's namespace. A cluster-scoped object other than a Namespace always matches. */
    private boolean isNamespaceMeant(LabelSelector selector) {
        boolean isNamespace = request.type().id().equals(KnownResources.NAMESPACES);
        if (selector.isEverything() || (!isNamespace && request.namespace().isEmpty())) {
            return true;
        }
        boolean isWritten = request.operation() == Operation.CREATE || request.operation() == Operation.UPDATE;
        if (isNamespace && request.subresource().isEmpty() && isWritten && request.object() != null) {
            return hasLabels(selector, request.object());
        }
        return hasLabels(selector, stored(isNamespace ? request.name() : request.namespace()));
    }

    /**
     * Returns the object's namespace; empty for a cluster-scoped object.
     *
     * @throws ApiException 404 if it does not exist
     */
    public Optional<ObjectNode> namespace() {
        boolean isNone = request.namespace().isEmpty() || request.type().id().equals(KnownResources.NAMESPACES);
        return isNone ? Optional.empty() : Optional.of(stored(request.namespace()));
    }

    private ObjectNode stored(String name) {
        if (namespace == null) {
            namespace = objects.find(KnownResources.NAMESPACES, "", name)
                    .orElseThrow(() -> ApiException.notFound(KnownResources.NAMESPACES, name));
        }
        return namespace;
    }
}
