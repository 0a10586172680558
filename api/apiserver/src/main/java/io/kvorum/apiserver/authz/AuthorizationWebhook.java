package io.kvorum.apiserver.authz;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.authn.external.ExternalWebhook;
import io.kvorum.apiserver.authn.external.WebhookKubeconfig;
import io.kvorum.model.ExpiringCache;
import io.kvorum.model.Sha256;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.node.ObjectNode;

/** Authorizes requests by sending a SubjectAccessReview to a webhook. Responses are cached, failures are not. Thread-safe. */
public final class AuthorizationWebhook implements AutoCloseable {
    /**
     * @param earlierModes the authorizers that decide before the webhook
     * @param version of {@code authorization.k8s.io}: v1 or v1beta1
     */
    public record Settings(
            WebhookKubeconfig address,
            List<String> earlierModes,
            String version,
            Duration allowedTtl,
            Duration rejectedTtl) {}

    /** A response that neither allows nor denies leaves the decision to the next authorizer. */
    private record Response(boolean isAllowed, boolean isDenied, String reason) {}

    private final Settings settings;
    private final InstantSource clock;
    private final ExternalWebhook webhook;
    private final ExpiringCache<String, Response> responses;

    public AuthorizationWebhook(Settings settings, InstantSource clock) {
        this.settings = settings;
        this.clock = clock;
        this.webhook = new ExternalWebhook(settings.address());
        this.responses = new ExpiringCache<>(clock);
    }

    boolean follows(String mode) {
        return settings.earlierModes().contains(mode);
    }

    /** @param otherwise the decision of the other authorizers, which holds if the webhook fails or has no opinion */
    Decision decide(Caller caller, Access access, String apiVersion, Decision otherwise) {
        ObjectNode spec = spec(caller, access, apiVersion);
        String key = Sha256.hex(spec.toString());
        Response response = responses
                .find(key)
                .or(() -> call(key, spec))
                .orElse(new Response(false, false, "failed to call the authorization webhook"));
        if (response.isDenied()) {
            return new Decision.Rejected(response.reason());
        }
        if (response.isAllowed()) {
            return new Decision.Allowed(response.reason());
        }
        return otherwise.isAllowed() || response.reason().isEmpty()
                ? otherwise
                : new Decision.Rejected(response.reason());
    }

    private Optional<Response> call(String key, ObjectNode spec) {
        Optional<Response> response = webhook.review(
                        new GroupVersion("authorization.k8s.io", settings.version()).apiVersion(),
                        "SubjectAccessReview",
                        spec)
                .map(status -> new Response(
                        Tree.flag(status, "allowed"), Tree.flag(status, "denied"), Tree.text(status, "reason")));
        response.ifPresent(known -> responses.keep(
                key, known, clock.instant().plus(known.isAllowed() ? settings.allowedTtl() : settings.rejectedTtl())));
        return response;
    }

    private ObjectNode spec(Caller caller, Access access, String apiVersion) {
        ObjectNode spec = Tree.object();
        ObjectNode attributes = switch (access) {
            case Access.ToPath to -> spec.putObject("nonResourceAttributes").put("path", to.path());
            case Access.ToResource to ->
                spec.putObject("resourceAttributes")
                        .put("namespace", to.namespace())
                        .put("group", to.group())
                        .put("version", apiVersion)
                        .put("resource", to.resource())
                        .put("subresource", to.subresource())
                        .put("name", to.name());
        };
        attributes.put("verb", access.verb()).removeIf(value -> value.asString().isEmpty());
        spec.put("user", caller.user());
        if (!caller.uid().isEmpty()) {
            spec.put("uid", caller.uid());
        }
        caller.groups().forEach(spec.putArray(settings.version().equals("v1") ? "groups" : "group")::add);
        new TreeMap<>(caller.extra())
                .forEach((name, values) ->
                        values.forEach(spec.withObjectProperty("extra").putArray(name)::add));
        return spec;
    }

    @Override
    public void close() {
        webhook.close();
    }
}
