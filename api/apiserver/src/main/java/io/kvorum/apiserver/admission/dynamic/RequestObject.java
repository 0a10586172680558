package io.kvorum.apiserver.admission.dynamic;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionKind;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.admission.request.AdmissionContext.Options;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.cluster.KnownResources;
import java.util.TreeMap;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The {@code request} of an AdmissionReview and of expressions, without the objects. Stateless. */
public final class RequestObject {
    private RequestObject() {}

    /**
     * @param asked the original request
     * @param seen the request in the version that the webhook or policy expects
     */
    public static ObjectNode of(AdmissionRequest asked, AdmissionRequest seen) {
        ObjectNode request = Tree.object();
        put(request.putObject("kind"), kind(seen));
        put(request.putObject("resource"), seen.type().id());
        request.put("subResource", asked.subresource());
        put(request.putObject("requestKind"), kind(asked));
        put(request.putObject("requestResource"), asked.type().id());
        request.put("requestSubResource", asked.subresource());
        request.put("name", asked.name());
        boolean isNamespace = asked.type().id().equals(KnownResources.NAMESPACES);
        request.put("namespace", isNamespace ? asked.name() : asked.namespace());
        request.put("operation", asked.operation().name());
        put(request.putObject("userInfo"), asked.caller());
        request.put("dryRun", asked.isDryRun());
        putOptions(request, asked);
        return request;
    }

    /** Returns the kind of the object; a subresource has its own. */
    private static GroupVersionKind kind(AdmissionRequest request) {
        return request.type()
                .subresource(request.subresource())
                .map(ResourceType.Subresource::kind)
                .orElse(request.type().groupVersionKind());
    }

    private static void put(ObjectNode target, GroupVersionKind kind) {
        target.put("group", kind.group()).put("version", kind.version()).put("kind", kind.kind());
    }

    private static void put(ObjectNode target, GroupVersionResource resource) {
        target.put("group", resource.group()).put("version", resource.version()).put("resource", resource.resource());
    }

    private static void put(ObjectNode target, Caller caller) {
        target.put("username", caller.user()).put("uid", caller.uid());
        caller.groups().forEach(target.putArray("groups")::add);
        ObjectNode extra = target.putObject("extra");
        new TreeMap<>(caller.extra()).forEach((key, values) -> {
            ArrayNode list = extra.putArray(key);
            values.forEach(list::add);
        });
    }

    /** Adds the request's options. A patch is presented as the update or create that results from it. */
    private static void putOptions(ObjectNode request, AdmissionRequest asked) {
        String kind = switch (asked.operation()) {
            case CREATE -> "CreateOptions";
            case UPDATE -> "UpdateOptions";
            case DELETE -> "DeleteOptions";
            case CONNECT -> "";
        };
        if (kind.isEmpty()) {
            request.putNull("options");
            return;
        }
        Options given = asked.context().options();
        ObjectNode options = request.putObject("options");
        options.setAll(given.deletion());
        options.put("kind", kind).put("apiVersion", "meta.k8s.io/v1");
        if (given.isDryRun()) {
            options.putArray("dryRun").add("All");
        }
        if (asked.operation() != Operation.DELETE) {
            putText(options, "fieldManager", given.fieldManager());
            putText(options, "fieldValidation", given.fieldValidation());
        }
    }

    private static void putText(ObjectNode target, String field, String text) {
        if (!text.isEmpty()) {
            target.put(field, text);
        }
    }
}
