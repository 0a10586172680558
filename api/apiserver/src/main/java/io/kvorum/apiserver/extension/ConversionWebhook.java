package io.kvorum.apiserver.extension;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.webhook.WebhookAddress;
import io.kvorum.apiserver.webhook.WebhookCalls;
import io.kvorum.apiserver.webhook.WebhookFailure;
import io.kvorum.kinds.custom.Definition;
import io.kvorum.kinds.custom.ObjectConverter;
import java.time.Duration;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Converts custom resources by sending a ConversionReview to their definition's webhook. Thread-safe. */
final class ConversionWebhook implements ObjectConverter {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Definition definition;
    private final WebhookAddress address;
    private final WebhookCalls calls;

    ConversionWebhook(Definition definition, WebhookCalls calls) {
        this.definition = definition;
        this.address = address(definition);
        this.calls = calls;
    }

    static WebhookAddress address(Definition definition) {
        return WebhookAddress.of(Tree.at(definition.conversion(), "webhook", "clientConfig"));
    }

    /** Returns the first ConversionReview version that both the webhook and this server support. */
    private String reviewVersion() {
        return Tree.texts(definition.conversion(), "webhook", "conversionReviewVersions").stream()
                .filter(List.of("v1", "v1beta1")::contains)
                .findFirst()
                .orElse("v1");
    }

    @Override
    public List<ObjectNode> convert(List<ObjectNode> objects, String apiVersion) {
        String id = calls.newId();
        String version = "apiextensions.k8s.io/" + reviewVersion();
        ObjectNode review = Tree.object();
        review.put("kind", "ConversionReview").put("apiVersion", version);
        ObjectNode request = review.putObject("request");
        request.put("uid", id).put("desiredAPIVersion", apiVersion);
        ArrayNode list = request.putArray("objects");
        objects.forEach(list::add);
        try {
            return answer(calls.ask(address, review, TIMEOUT), id, version);
        } catch (WebhookFailure e) {
            throw ApiException.internal(
                    "conversion webhook for %s, Kind=%s failed: %s; it is configured in the CustomResourceDefinition %s"
                            .formatted(
                                    apiVersion,
                                    Tree.text(definition.names(), "kind"),
                                    e.getMessage(),
                                    definition.name()));
        }
    }

    private static List<ObjectNode> answer(ObjectNode review, String id, String version) {
        boolean isStrict = version.endsWith("/v1");
        JsonNode response = Tree.at(review, "response");
        if (response.isMissingNode()) {
            throw new WebhookFailure("no response provided");
        }
        boolean isReview = Tree.text(review, "kind").equals("ConversionReview")
                && Tree.text(review, "apiVersion").equals(version);
        if (isStrict && !isReview) {
            throw new WebhookFailure("expected webhook response of %s, Kind=ConversionReview, got %s, Kind=%s"
                    .formatted(version, Tree.text(review, "apiVersion"), Tree.text(review, "kind")));
        }
        if (isStrict && !Tree.text(response, "uid").equals(id)) {
            throw new WebhookFailure(
                    "expected response.uid=\"%s\", got \"%s\"".formatted(id, Tree.text(response, "uid")));
        }
        String status = Tree.text(response, "result", "status");
        if (!status.equals("Success")) {
            String message = Tree.text(response, "result", "message");
            throw new WebhookFailure(
                    message.isEmpty() ? "response.result.status was '%s', not 'Success'".formatted(status) : message);
        }
        return Tree.objects(response, "convertedObjects");
    }
}
