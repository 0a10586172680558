package io.kvorum.apiserver.admission.dynamic;

import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.authz.Authorizer;
import io.kvorum.cel.Permissions;
import io.kvorum.cel.ValueType;
import io.kvorum.kinds.extension.PolicyExpressions;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/** The values of the CEL variables for one request. Thread-safe. */
public final class RequestValues {
    private RequestValues() {}

    /** @param seen the request, converted to the API version in which it is evaluated */
    public static Map<String, Object> of(AdmissionRequest request, AdmissionRequest seen, Authorizer authorizer) {
        Permissions permissions = new CallerPermissions(authorizer, request.caller());
        Permissions.Act act = new Permissions.Act(
                "",
                "",
                request.type().id().group(),
                request.type().id().resource(),
                request.subresource(),
                request.namespace(),
                request.name());
        Map<String, Object> values = new HashMap<>();
        values.put("object", value(seen.object()));
        values.put("oldObject", value(seen.old()));
        values.put("request", PolicyExpressions.request(RequestObject.of(request, seen)));
        values.put("namespaceObject", value(null));
        values.put("authorizer", permissions);
        values.put("authorizer.requestResource", ValueType.question(permissions, act));
        return values;
    }

    public static Object value(@Nullable ObjectNode object) {
        return ValueType.ANY.read(object == null ? NullNode.getInstance() : object);
    }
}
