package io.kvorum.apiserver.authz;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.authz.Access.ToPath;
import io.kvorum.apiserver.authz.Access.ToResource;
import io.kvorum.apiserver.authz.Decision.Allowed;
import io.kvorum.apiserver.authz.Decision.Rejected;
import io.kvorum.apiserver.cluster.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Handles access reviews and rules reviews by filling in their status. Thread-safe. */
public final class AccessReviews {
    private final Authorizer authorizer;

    public AccessReviews(Authorizer authorizer) {
        this.authorizer = authorizer;
    }

    /** Evaluates a SelfSubjectAccessReview. */
    public ObjectNode self(Caller caller, ObjectNode review) {
        AccessReviewRules.checkSelf(review);
        return answer(caller, review);
    }

    /** Evaluates a SubjectAccessReview. */
    public ObjectNode other(ObjectNode review) {
        AccessReviewRules.check(review);
        return answer(subject(review.path("spec")), review);
    }

    /** Evaluates a LocalSubjectAccessReview. */
    public ObjectNode local(String namespace, ObjectNode review) {
        String named = text(review.path("metadata"), "namespace");
        if (!named.isEmpty() && !named.equals(namespace)) {
            throw ApiException.badRequest(
                    "the namespace of the provided object does not match the namespace sent on the request");
        }
        review.withObjectProperty("metadata").put("namespace", namespace);
        AccessReviewRules.checkLocal(review);
        return answer(subject(review.path("spec")), review);
    }

    /** Evaluates a SelfSubjectRulesReview. */
    public ObjectNode rules(Caller caller, ObjectNode review) {
        String namespace = review.path("spec").path("namespace").asString("");
        if (namespace.isEmpty()) {
            throw ApiException.badRequest("no namespace on request");
        }
        ObjectNode status = review.putObject("status");
        ArrayNode onResources = status.putArray("resourceRules");
        ArrayNode onUrls = status.putArray("nonResourceRules");
        status.put("incomplete", false);
        for (PolicyRule rule : authorizer.rulesFor(caller, namespace)) {
            (rule.nonResourceUrls().isEmpty() ? onResources : onUrls).add(rule.json());
        }
        return review;
    }

    private ObjectNode answer(Caller caller, ObjectNode review) {
        Decision decision = authorizer.decide(caller, access(review.path("spec")));
        ObjectNode status = review.putObject("status");
        String reason = switch (decision) {
            case Allowed allowed -> allowed.reason();
            case Rejected rejected -> rejected.reason();
        };
        status.put("allowed", decision.isAllowed());
        if (!reason.isEmpty()) {
            status.put("reason", reason);
        }
        String ignored = AccessReviewRules.ignoredSelectors(review);
        if (!ignored.isEmpty()) {
            status.put("evaluationError", ignored);
        }
        return review;
    }

    private static Access access(JsonNode spec) {
        JsonNode resource = spec.path("resourceAttributes");
        JsonNode path = spec.path("nonResourceAttributes");
        return resource.isObject()
                ? new ToResource(
                        text(resource, "verb"),
                        text(resource, "group"),
                        text(resource, "resource"),
                        text(resource, "subresource"),
                        text(resource, "namespace"),
                        text(resource, "name"),
                        Authorizer.selected("spec.nodeName", fieldSelector(resource.path("fieldSelector"))))
                : new ToPath(text(path, "verb"), text(path, "path"));
    }

    /** Returns the selector in query string form. If both forms are given, the requirements take precedence. */
    private static String fieldSelector(JsonNode selector) {
        List<String> terms = new ArrayList<>();
        for (JsonNode requirement : selector.path("requirements")) {
            List<String> values = Fields.strings(requirement.path("values"));
            if (text(requirement, "operator").equals("In") && values.size() == 1) {
                terms.add(text(requirement, "key") + "=" + values.getFirst());
            }
        }
        return selector.path("requirements").isEmpty() ? text(selector, "rawSelector") : String.join(",", terms);
    }

    private static Caller subject(JsonNode spec) {
        List<String> groups = Fields.strings(spec.path("groups"));
        Map<String, List<String>> extra = new TreeMap<>();
        spec.path("extra").properties().forEach(field -> extra.put(field.getKey(), Fields.strings(field.getValue())));
        return new Caller(text(spec, "user"), text(spec, "uid"), groups, extra);
    }

    private static String text(JsonNode node, String field) {
        return node.path(field).asString("");
    }
}
