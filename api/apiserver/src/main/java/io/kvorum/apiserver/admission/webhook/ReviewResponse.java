package io.kvorum.apiserver.admission.webhook;

import io.kvorum.apimachinery.patch.JsonPatch;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.status.ApiStatus.Details;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.webhook.WebhookFailure;
import java.util.Base64;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The validated response of an AdmissionReview.
 *
 * @param result the Status of a denial; any field may be missing
 * @param patch null when the object is unchanged
 */
record ReviewResponse(
        boolean isAllowed,
        JsonNode result,
        @Nullable JsonPatch patch,
        List<String> warnings,
        SortedMap<String, String> auditAnnotations) {
    private static final int LOWEST_FAILURE = 400;

    /**
     * @param id the UID of the request
     * @param version of the review that was sent
     * @throws WebhookFailure if the response is invalid for that request
     */
    static ReviewResponse read(ObjectNode review, String id, String version, boolean mayPatch) {
        if (!(Tree.at(review, "response") instanceof ObjectNode response)) {
            throw invalid("the response field is missing");
        }
        String apiVersion = "admission.k8s.io/" + version;
        boolean isStrict = version.equals("v1");
        if (isStrict && !Tree.text(response, "uid").equals(id)) {
            throw invalid("response.uid is \"%s\" instead of \"%s\"".formatted(Tree.text(response, "uid"), id));
        }
        boolean isReview = Tree.text(review, "apiVersion").equals(apiVersion)
                && Tree.text(review, "kind").equals("AdmissionReview");
        if (isStrict && !isReview) {
            throw invalid("got \"%s, Kind=%s\" instead of \"%s, Kind=AdmissionReview\""
                    .formatted(Tree.text(review, "apiVersion"), Tree.text(review, "kind"), apiVersion));
        }
        return new ReviewResponse(
                Tree.flag(response, "allowed"),
                Tree.at(response, "status"),
                patch(response, mayPatch, isStrict),
                Tree.texts(response, "warnings"),
                Tree.textMap(response, "auditAnnotations"));
    }

    private static @Nullable JsonPatch patch(ObjectNode response, boolean mayPatch, boolean isStrict) {
        String patch = Tree.text(response, "patch");
        boolean hasType = Tree.has(response, "patchType");
        if (!mayPatch) {
            if (isStrict && (!patch.isEmpty() || hasType)) {
                throw invalid("a validating webhook may not return response.patch or response.patchType");
            }
            return null;
        }
        if (isStrict && patch.isEmpty() == hasType) {
            throw invalid("response.patch and response.patchType must be set together");
        }
        if (patch.isEmpty()) {
            return null;
        }
        if (isStrict && !Tree.text(response, "patchType").equals("JSONPatch")) {
            throw invalid("response.patchType is \"%s\", but only JSONPatch is supported"
                    .formatted(Tree.scalar(response, "patchType")));
        }
        try {
            return JsonPatch.of(JsonMapper.shared().readTree(Base64.getDecoder().decode(patch)));
        } catch (IllegalArgumentException | JacksonException | ApiException e) {
            throw invalid("response.patch cannot be read: " + e.getMessage());
        }
    }

    private static WebhookFailure invalid(String why) {
        return new WebhookFailure(why);
    }

    /** Returns the error that the client gets for a denial. */
    ApiException rejection(String webhook) {
        String reason = Tree.text(result, "reason");
        String message = Tree.text(result, "message");
        String why = message.isEmpty() ? reason : message;
        JsonNode details = Tree.at(result, "details");
        return new ApiException(new ApiStatus(
                (int) Math.max(LOWEST_FAILURE, Tree.number(result, "code")),
                reason,
                "admission webhook \"%s\" denied the request%s"
                        .formatted(webhook, why.isEmpty() ? " without explanation" : ": " + why),
                details.isMissingNode() ? null : details(details)));
    }

    private static Details details(JsonNode details) {
        return new Details(
                Tree.text(details, "name"),
                Tree.text(details, "group"),
                Tree.text(details, "kind"),
                Tree.text(details, "uid"),
                Tree.objects(details, "causes").stream()
                        .map(cause -> new Cause(
                                Tree.text(cause, "reason"), Tree.text(cause, "message"), Tree.text(cause, "field")))
                        .toList(),
                (int) Tree.number(details, "retryAfterSeconds"));
    }
}
