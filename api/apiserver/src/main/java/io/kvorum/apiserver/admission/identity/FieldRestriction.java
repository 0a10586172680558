package io.kvorum.apiserver.admission.identity;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.trust.ObjectField;
import io.kvorum.apimachinery.trust.TrustCatalogue;
import io.kvorum.apimachinery.trust.TrustEntry;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.authz.Access;
import io.kvorum.apiserver.authz.Authorizer;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.model.IpNetwork;
import io.kvorum.pki.revocation.NodeBinding;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Enforces the writers of the {@link TrustCatalogue}. Runs before webhooks, whose changes are the administrator's. Thread-safe. */
public final class FieldRestriction implements AdmissionPlugin {
    private final TrustCatalogue catalogue = TrustCatalogue.load();
    private final Authorizer authorizer;
    private final NodeValueRules values;

    /** @param isReserved tells whether an address belongs to the cluster, so that no agent may report it as its own */
    public FieldRestriction(ClusterObjects objects, Authorizer authorizer, Predicate<IpNetwork> isReserved) {
        this.authorizer = authorizer;
        this.values = new NodeValueRules(objects, isReserved);
    }

    @Override
    public void change(AdmissionRequest request) {
        Caller caller = request.caller();
        // The body of another subresource, such as a token request, is not the stored object.
        boolean isStored =
                request.subresource().isEmpty() || request.subresource().equals("status");
        if (request.object() == null
                || !isStored
                || request.context().reinvocation().isSecondRound()) {
            return;
        }
        if (NodeRestriction.isNode(caller) || NodeBinding.SHARED_USERS.contains(caller.user())) {
            restrictNode(request);
        } else if (request.type().isNamespaced() && !caller.isIn("system:masters")) {
            restrictTenant(request);
        }
    }

    private void restrictNode(AdmissionRequest request) {
        ObjectNode object = AdmissionRequests.object(request);
        JsonNode old = Objects.requireNonNullElseGet(request.old(), Tree::object);
        boolean isNodeObject = AdmissionRequests.isPartOf(request, KnownResources.NODES);
        boolean isServer = isNodeObject && NodeRestriction.isNode(request.caller()) && NodeLabels.isServer(old);
        for (TrustEntry entry : catalogue.entriesOf(request.type().id().qualified())) {
            for (ObjectField field : changes(entry, object, old)) {
                if (!nodeMayWrite(request, entry.writer(), field, isServer)) {
                    deny(
                            request,
                            field,
                            entry.writer() == TrustEntry.Writer.REGISTRATION
                                    ? "after registration, only an administrator can change it"
                                    : "nodes cannot write it");
                } else if (isNodeObject && !isServer) {
                    values.problem(field, object, old).ifPresent(problem -> deny(request, field, problem));
                }
            }
        }
    }

    private static boolean nodeMayWrite(
            AdmissionRequest request, TrustEntry.Writer writer, ObjectField field, boolean isServer) {
        return switch (writer) {
            case ADMINISTRATOR -> false;
            case REGISTRATION -> request.old() == null || isServer;
            case NODE, NODE_OR_TENANT -> true;
            // A node is the author of its mirror pods.
            case TENANT ->
                request.old() == null
                        && AdmissionRequests.is(request, KnownResources.PODS)
                        && field.type() != ObjectField.Type.FINALIZER;
        };
    }

    /**
     * Rejects the request, or only undoes the change of a label. A kubelet sends its {@code --node-label} flags at every start, and must
     * still start after an administrator has changed one of those labels.
     */
    private static void deny(AdmissionRequest request, ObjectField field, String reason) {
        String message = "user \"%s\" is not allowed to modify the %s: %s"
                .formatted(request.caller().user(), field, reason);
        if (field.type() != ObjectField.Type.LABEL || request.old() == null) {
            throw AdmissionRequests.forbidden(request, message);
        }
        ObjectNode labels =
                Tree.ensureObject(Tree.ensureObject(AdmissionRequests.object(request), "metadata"), "labels");
        JsonNode before = field.value(request.old());
        if (before.isMissingNode()) {
            labels.remove(field.key());
        } else {
            labels.set(field.key(), before);
        }
        request.context().warnOfIgnoredChange(message + "; the label is unchanged");
    }

    /** A tenant is a caller whose permission for the request is limited to namespaces. */
    private void restrictTenant(AdmissionRequest request) {
        JsonNode old = Objects.requireNonNullElseGet(request.old(), Tree::object);
        for (TrustEntry entry : catalogue.entriesOf(request.type().id().qualified())) {
            if (entry.writer().includesTenants()) {
                continue;
            }
            List<ObjectField> changed = changes(entry, AdmissionRequests.object(request), old);
            // An update of the object itself does not write the status, although the server may reset it.
            changed.removeIf(field -> field.isStatus() && request.subresource().isEmpty());
            if (!changed.isEmpty() && !mayWriteInAllNamespaces(request)) {
                throw AdmissionRequests.forbidden(
                        request,
                        "user \"%s\" is not allowed to modify the %s: this needs the permission in all namespaces, from a ClusterRoleBinding"
                                .formatted(request.caller().user(), changed.getFirst()));
            }
        }
    }

    private boolean mayWriteInAllNamespaces(AdmissionRequest request) {
        GroupVersionResource resource = request.type().id();
        return (request.old() == null ? Stream.of("create") : Stream.of("update", "patch"))
                .map(verb -> new Access.ToResource(
                        verb, resource.group(), resource.resource(), request.subresource(), "", request.name()))
                .anyMatch(access -> authorizer.decide(request.caller(), access).isAllowed());
    }

    private static List<ObjectField> changes(TrustEntry entry, JsonNode object, JsonNode old) {
        List<ObjectField> changed = new ArrayList<>();
        for (ObjectField field : entry.fields()) {
            changed.addAll(field.changes(object, old));
        }
        return changed;
    }
}
