package io.kvorum.apiserver.admission.webhook;

import io.kvorum.apimachinery.patch.JsonPatch;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apiserver.admission.request.AdmissionContext;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Result of calling one webhook.
 *
 * @param isConcerned whether its {@code matchConditions} matched
 * @param rejection null when the request is allowed
 * @param patch null when the object is unchanged
 * @param notes audit annotations
 */
record WebhookResult(
        boolean isConcerned,
        @Nullable ApiException rejection,
        @Nullable JsonPatch patch,
        List<String> warnings,
        Map<String, String> notes) {
    static final WebhookResult NOT_CONCERNED = new WebhookResult(false, null, null, List.of(), Map.of());

    private static final int MAX_WARNING_CHARS = 256;

    static WebhookResult rejected(ApiException rejection) {
        return new WebhookResult(true, rejection, null, List.of(), Map.of());
    }

    /** The call failed, and the failurePolicy is Ignore. */
    static WebhookResult passedOver(String noteKey, String webhook) {
        return new WebhookResult(true, null, null, List.of(), Map.of(noteKey, webhook));
    }

    static WebhookResult of(ReviewResponse answer, String webhook) {
        SortedMap<String, String> notes = new TreeMap<>();
        answer.auditAnnotations().forEach((key, value) -> notes.put(webhook + "/" + key, value));
        return new WebhookResult(
                true,
                answer.isAllowed() ? null : answer.rejection(webhook),
                answer.patch(),
                answer.warnings().stream().map(WebhookResult::shortened).toList(),
                notes);
    }

    private static String shortened(String warning) {
        return warning.length() > MAX_WARNING_CHARS ? warning.substring(0, MAX_WARNING_CHARS) : warning;
    }

    /**
     * Forwards the webhook's warnings and audit annotations.
     *
     * @throws ApiException if the webhook denied the request
     */
    void conclude(AdmissionContext context) {
        notes.forEach(context::note);
        warnings.forEach(context::warn);
        if (rejection != null) {
            throw rejection;
        }
    }
}
