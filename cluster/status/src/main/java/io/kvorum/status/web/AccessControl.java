package io.kvorum.status.web;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Headers;
import io.kvorum.http.LocalCall;
import io.kvorum.http.RequestAudit;
import io.kvorum.supervisor.RequestRejected;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Authenticates and authorizes users through the review APIs of this server, which need no quorum. A review that fails throws, so it never
 * grants access. Thread-safe.
 */
final class AccessControl {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final String AUTHENTICATION = "authentication.k8s.io/v1";
    private static final String AUTHORIZATION = "authorization.k8s.io/v1";

    /** An authenticated user, as the {@code userInfo} of a SelfSubjectReview. */
    record User(JsonNode info) {
        String name() {
            return info.path("username").asString("");
        }

        private RequestAudit.User audited() {
            return new RequestAudit.User(
                    name(),
                    info.path("groups").valueStream().map(JsonNode::asString).toList());
        }
    }

    private record Review(int code, JsonNode status) {}

    private final Endpoint api;
    private final LocalCall supervisor;

    /** @param supervisor calls the API with permission to create SubjectAccessReviews */
    AccessControl(Endpoint api, LocalCall supervisor) {
        this.api = api;
        this.supervisor = supervisor.withAnswerDeadline(TIMEOUT);
    }

    /** @throws RequestRejected unless the credentials belong to a user who may get the page's non-resource URL */
    User requireViewer(Credentials credentials) throws IOException {
        User user = authenticate(credentials);
        ObjectNode access =
                JsonMapper.shared().createObjectNode().put("verb", "get").put("path", StatusPage.PATH);
        if (!isAllowed(user, "nonResourceAttributes", access)) {
            throw new RequestRejected(
                    403,
                    "user \"%s\" cannot get path \"%s\"; grant this non-resource URL in a ClusterRole"
                            .formatted(user.name(), StatusPage.PATH));
        }
        return user;
    }

    /** Returns true if the user may list the resource in all namespaces. */
    boolean mayList(User user, ListedResource resource) throws IOException {
        ObjectNode access = JsonMapper.shared()
                .createObjectNode()
                .put("verb", "list")
                .put("group", resource.group())
                .put("resource", resource.plural());
        return isAllowed(user, "resourceAttributes", access);
    }

    /** Authenticates the current request and reports its user to the audit log. */
    User authenticate(Credentials credentials) throws IOException {
        if (!RequestAudit.isEnabled()) {
            return review(credentials);
        }
        User user = review(credentials.impersonates() ? credentials.withoutImpersonation() : credentials);
        User effective = user;
        try {
            if (credentials.impersonates()) {
                effective = review(credentials);
            }
            return effective;
        } finally {
            RequestAudit.report(new RequestAudit.Identity(user.audited(), effective.audited(), Map.of()));
        }
    }

    private User review(Credentials credentials) throws IOException {
        if (credentials.isEmpty()) {
            throw new RequestRejected(401, "the request has no credentials");
        }
        Review review = create(
                LocalCall.to(api, credentials.certificates()).withAnswerDeadline(TIMEOUT),
                "/apis/" + AUTHENTICATION + "/selfsubjectreviews",
                credentials.headers(),
                object(AUTHENTICATION, "SelfSubjectReview"));
        if (review.code() == 403) {
            throw new RequestRejected(403, "the user cannot create selfsubjectreviews, or cannot impersonate");
        }
        var user = new User(review.status().path("userInfo"));
        if (user.name().isEmpty() || user.name().equals("system:anonymous")) {
            throw new RequestRejected(401, "the credentials are invalid or have expired");
        }
        return user;
    }

    private boolean isAllowed(User user, String attributes, ObjectNode access) throws IOException {
        ObjectNode request = object(AUTHORIZATION, "SubjectAccessReview");
        ObjectNode spec = request.putObject("spec").put("user", user.name());
        user.info().properties().stream()
                .filter(field -> !field.getKey().equals("username"))
                .forEach(field -> spec.set(field.getKey(), field.getValue()));
        spec.set(attributes, access);
        return create(supervisor, "/apis/" + AUTHORIZATION + "/subjectaccessreviews", new Headers(), request)
                .status()
                .path("allowed")
                .asBoolean(false);
    }

    private static ObjectNode object(String apiVersion, String kind) {
        return JsonMapper.shared()
                .createObjectNode()
                .put("apiVersion", apiVersion)
                .put("kind", kind);
    }

    private static Review create(LocalCall call, String path, Headers headers, ObjectNode object) throws IOException {
        byte[] body = JsonMapper.shared().writeValueAsBytes(object);
        headers.set("Content-Type", "application/json")
                .set("Content-Length", Integer.toString(body.length))
                .set("Accept", "application/json")
                .set("User-Agent", StatusPage.USER_AGENT);
        try (LocalCall.Response response = call.send("POST", path, headers, new ByteArrayInputStream(body))) {
            byte[] result = response.body().readAllBytes();
            return switch (response.status()) {
                case 201 -> new Review(201, JsonMapper.shared().readTree(result).path("status"));
                case 401, 403 ->
                    new Review(response.status(), JsonMapper.shared().missingNode());
                default -> throw new IOException("POST %s returned status %d".formatted(path, response.status()));
            };
        }
    }
}
