package io.kvorum.apiserver.admission.webhook;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apiserver.admission.dynamic.DynamicAdmissionMetrics;
import io.kvorum.apiserver.admission.dynamic.DynamicAdmissionMetrics.Sort;
import io.kvorum.apiserver.admission.dynamic.RequestValues;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.authz.Authorizer;
import io.kvorum.apiserver.webhook.WebhookCalls;
import io.kvorum.apiserver.webhook.WebhookFailure;
import io.kvorum.cel.EvaluationFailed;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/** Calls one webhook for one request, and applies its {@code failurePolicy} if the call fails. Thread-safe. */
final class WebhookInvoker {
    private static final Logger log = LoggerFactory.getLogger(WebhookInvoker.class);

    private final WebhookCalls calls;
    private final Authorizer authorizer;
    private final DynamicAdmissionMetrics metrics;

    WebhookInvoker(WebhookCalls calls, Authorizer authorizer, DynamicAdmissionMetrics metrics) {
        this.calls = calls;
        this.authorizer = authorizer;
        this.metrics = metrics;
    }

    /**
     * @param seen the request in the API version that the webhook expects
     * @param failedOpen the audit annotation key for a webhook whose failure is ignored
     */
    WebhookResult ask(
            Webhook webhook, AdmissionRequest asked, AdmissionRequest seen, boolean mayPatch, String failedOpen) {
        try {
            if (!webhook.conditions().isEmpty()
                    && !webhook.conditions().areMet(RequestValues.of(asked, seen, authorizer))) {
                return WebhookResult.NOT_CONCERNED;
            }
        } catch (EvaluationFailed e) {
            return webhook.mayFail()
                    ? WebhookResult.passedOver(failedOpen, webhook.name())
                    : WebhookResult.rejected(ApiException.forbidden(
                            asked.type().id(),
                            asked.name(),
                            "webhook \"%s\": %s%s".formatted(webhook.name(), e.getMessage(), wayOut(webhook))));
        }
        if (asked.isDryRun() && !webhook.takesDryRun()) {
            return WebhookResult.rejected(ApiException.badRequest(
                    "admission webhook \"%s\" does not support dry run".formatted(webhook.name())));
        }
        Sort sort = mayPatch ? Sort.MUTATING : Sort.VALIDATING;
        long start = System.nanoTime();
        try {
            WebhookResult outcome = WebhookResult.of(answer(webhook, asked, seen, mayPatch), webhook.name());
            int rejection = outcome.rejection() == null
                    ? 0
                    : outcome.rejection().status().code();
            metrics.answered(webhook.name(), sort, asked.operation(), rejection, since(start));
            return outcome;
        } catch (WebhookFailure e) {
            metrics.failed(webhook.name(), sort, asked.operation(), webhook.mayFail(), since(start));
            return failed(webhook, String.valueOf(e.getMessage()), failedOpen);
        }
    }

    private static Duration since(long start) {
        return Duration.ofNanos(System.nanoTime() - start);
    }

    private ReviewResponse answer(Webhook webhook, AdmissionRequest asked, AdmissionRequest seen, boolean mayPatch) {
        String id = calls.newId();
        String version = webhook.reviewVersion();
        ObjectNode reply;
        try {
            reply = calls.ask(webhook.address(), new ReviewRequest(id, asked, seen).review(version), webhook.timeout());
        } catch (WebhookFailure e) {
            throw new WebhookFailure("failed to call webhook: " + e.getMessage(), e);
        }
        try {
            return ReviewResponse.read(reply, id, version, mayPatch);
        } catch (WebhookFailure e) {
            throw new WebhookFailure("received invalid webhook response: " + e.getMessage(), e);
        }
    }

    private static WebhookResult failed(Webhook webhook, String why, String failedOpen) {
        log.atDebug()
                .addKeyValue("configuration", webhook.configuration())
                .addKeyValue("webhook", webhook.name())
                .addKeyValue("passed-over", webhook.mayFail())
                .addKeyValue("reason", why)
                .log("webhook failed");
        return webhook.mayFail()
                ? WebhookResult.passedOver(failedOpen, webhook.name())
                : WebhookResult.rejected(ApiException.internal(
                        "failed calling webhook \"%s\": %s%s".formatted(webhook.name(), why, wayOut(webhook))));
    }

    private static String wayOut(Webhook webhook) {
        return "; to remove the webhook, run: " + webhook.removal();
    }
}
