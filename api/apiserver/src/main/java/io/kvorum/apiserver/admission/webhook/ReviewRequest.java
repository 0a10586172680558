package io.kvorum.apiserver.admission.webhook;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.admission.dynamic.RequestObject;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The request of an AdmissionReview.
 *
 * @param id the UID that the response must repeat
 * @param asked the original request
 * @param seen the request in the API version that the webhook expects
 */
record ReviewRequest(String id, AdmissionRequest asked, AdmissionRequest seen) {
    /** @param version the AdmissionReview version; all versions have the same fields */
    ObjectNode review(String version) {
        ObjectNode review = Tree.object();
        review.put("kind", "AdmissionReview").put("apiVersion", "admission.k8s.io/" + version);
        ObjectNode request = review.putObject("request").put("uid", id);
        request.setAll(withoutEmpty(RequestObject.of(asked, seen)));
        withoutEmpty(request.withObjectProperty("userInfo"));
        request.set("object", orNull(request, seen.object()));
        request.set("oldObject", orNull(request, seen.old()));
        return review;
    }

    /** Omits empty fields, as upstream does. */
    private static ObjectNode withoutEmpty(ObjectNode fields) {
        fields.removeIf(each -> each.isString() ? each.asString().isEmpty() : each.isContainer() && each.isEmpty());
        return fields;
    }

    private static JsonNode orNull(ObjectNode maker, @Nullable ObjectNode object) {
        return object == null ? maker.nullNode() : object;
    }
}
