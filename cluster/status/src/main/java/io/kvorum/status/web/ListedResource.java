package io.kvorum.status.web;

import java.time.Instant;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** The resources whose problems the page lists. */
enum ListedResource {
    DEPLOYMENTS("apps", "deployments", ""),
    STATEFUL_SETS("apps", "statefulsets", ""),
    DAEMON_SETS("apps", "daemonsets", ""),
    PODS("", "pods", "status.phase%21%3DSucceeded"),
    EVENTS("", "events", "type%3DWarning");

    private final String group;
    private final String plural;
    private final String fieldSelector;

    ListedResource(String group, String plural, String fieldSelector) {
        this.group = group;
        this.plural = plural;
        this.fieldSelector = fieldSelector;
    }

    String group() {
        return group;
    }

    String plural() {
        return plural;
    }

    /** Returns the path that lists the resource at resource version 0, which reads this server's watch cache and needs no quorum. */
    String listPath() {
        return "%s/v1/%s?resourceVersion=0&fieldSelector=%s"
                .formatted(group.isEmpty() ? "/api" : "/apis/" + group, plural, fieldSelector);
    }

    Optional<Problem> problem(JsonNode object, Instant now) {
        return switch (this) {
            case DEPLOYMENTS -> ProblemRules.ofReplicas("Deployment", object);
            case STATEFUL_SETS -> ProblemRules.ofReplicas("StatefulSet", object);
            case DAEMON_SETS -> ProblemRules.ofDaemonSet(object);
            case PODS -> ProblemRules.ofPod(object, now);
            case EVENTS -> ProblemRules.ofEvent(object, now);
        };
    }
}
