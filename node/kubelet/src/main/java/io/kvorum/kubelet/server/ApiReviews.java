package io.kvorum.kubelet.server;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** {@link AccessReviews} that sends TokenReviews and SubjectAccessReviews with the node's credentials. */
final class ApiReviews implements AccessReviews {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final KubernetesClient client;
    private final String nodeName;

    ApiReviews(KubernetesClient client, String nodeName) {
        this.client = client;
        this.nodeName = nodeName;
    }

    @Override
    public Optional<Caller> whoHas(String token) {
        JsonNode status = review("authentication.k8s.io", "TokenReview", "tokenreviews", Map.of("token", token));
        if (!status.path("authenticated").asBoolean(false)) {
            return Optional.empty();
        }
        JsonNode user = status.path("user");
        SortedMap<String, List<String>> extra = new TreeMap<>();
        user.path("extra").properties().forEach(entry -> extra.put(entry.getKey(), texts(entry.getValue())));
        return Optional.of(new Caller(
                user.path("username").asString(""), user.path("uid").asString(""), texts(user.path("groups")), extra));
    }

    private static List<String> texts(JsonNode list) {
        return list.valueStream().map(each -> each.asString("")).toList();
    }

    @Override
    public boolean mayUse(Caller caller, String verb, String subresource) {
        Map<String, Object> what = Map.of(
                "verb", verb, "version", "v1", "resource", "nodes", "subresource", subresource, "name", nodeName);
        Map<String, Object> spec = Map.of(
                "user", caller.user(),
                "uid", caller.uid(),
                "groups", caller.groups(),
                "extra", caller.extra(),
                "resourceAttributes", what);
        return review("authorization.k8s.io", "SubjectAccessReview", "subjectaccessreviews", spec)
                .path("allowed")
                .asBoolean(false);
    }

    private JsonNode review(String group, String kind, String resource, Map<String, Object> spec) {
        String answer = client.raw(
                "/apis/%s/v1/%s".formatted(group, resource),
                "POST",
                Map.of("apiVersion", group + "/v1", "kind", kind, "spec", spec));
        return JSON.readTree(answer).path("status");
    }
}
