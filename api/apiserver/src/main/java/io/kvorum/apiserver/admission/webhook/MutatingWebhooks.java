package io.kvorum.apiserver.admission.webhook;

import io.kvorum.apimachinery.patch.JsonPatch;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.admission.dynamic.RequestMatcher;
import io.kvorum.apiserver.admission.dynamic.RequestVersions;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.Reinvocation;
import io.kvorum.kinds.Kinds;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/** Calls mutating webhooks in sequence. Thread-safe. */
final class MutatingWebhooks implements AdmissionPlugin {
    private static final String MUTATION = "mutation.webhook.admission.k8s.io/";

    private final MatchingWebhooks concerned;
    private final WebhookInvoker consultation;

    MutatingWebhooks(MatchingWebhooks concerned, WebhookInvoker consultation) {
        this.concerned = concerned;
        this.consultation = consultation;
    }

    @Override
    public String name() {
        return "MutatingAdmissionWebhook";
    }

    @Override
    public boolean callsWebhooks() {
        return true;
    }

    @Override
    public void change(AdmissionRequest request) {
        List<Webhook> webhooks = concerned.by(request);
        if (webhooks.isEmpty()) {
            return;
        }
        Kinds kinds = concerned.kinds();
        RequestMatcher matcher = concerned.matcher(request, kinds);
        RequestVersions versions = new RequestVersions(request, kinds);
        Reinvocation again = request.context().reinvocation();
        ObjectNode object = request.object();
        if (object != null) {
            again.resume(object);
        }
        for (int i = 0; i < webhooks.size(); i++) {
            Webhook webhook = webhooks.get(i);
            Optional<ResourceType> type =
                    again.isDue(webhook.id()) ? matcher.find(webhook.criteria()) : Optional.empty();
            if (type.isPresent()) {
                String place = "round_%d_index_%d".formatted(again.isSecondRound() ? 1 : 0, i);
                ask(webhook, request, type.get(), versions, place);
            }
        }
        if (object != null) {
            again.leave(object);
        }
    }

    private void ask(
            Webhook webhook, AdmissionRequest request, ResourceType type, RequestVersions versions, String place) {
        AdmissionRequest seen = versions.seenAs(type);
        WebhookResult outcome = consultation.ask(webhook, request, seen, true, "failed-open." + MUTATION + place);
        if (!outcome.isConcerned()) {
            return;
        }
        outcome.conclude(request.context());
        JsonPatch patch = outcome.patch();
        boolean isChanged = patch != null && apply(patch, webhook, seen, versions);
        request.context()
                .note(
                        MUTATION + place,
                        Tree.object()
                                .put("configuration", webhook.configuration())
                                .put("webhook", webhook.name())
                                .put("mutated", isChanged)
                                .toString());
        Reinvocation again = request.context().reinvocation();
        if (isChanged) {
            again.changed();
        }
        if (webhook.wantsToSeeChanges()) {
            again.saw(webhook.id());
        }
    }

    /** @return whether the object changed */
    private static boolean apply(JsonPatch patch, Webhook webhook, AdmissionRequest seen, RequestVersions versions) {
        ObjectNode before = seen.object();
        if (before == null) {
            throw ApiException.internal(
                    "admission webhook \"%s\" attempted to modify the object, which is not supported for this operation"
                            .formatted(webhook.name()));
        }
        try {
            return versions.replace(patch.applyTo(before), seen.type());
        } catch (ApiException e) {
            throw ApiException.internal("the patch of admission webhook \"%s\" cannot be applied to the object: %s"
                    .formatted(webhook.name(), e.getMessage()));
        }
    }
}
