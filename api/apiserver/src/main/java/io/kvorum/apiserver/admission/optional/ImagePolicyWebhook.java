package io.kvorum.apiserver.admission.optional;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.authn.external.ExternalWebhook;
import io.kvorum.apiserver.authn.external.WebhookKubeconfig;
import io.kvorum.apiserver.settings.Section;
import io.kvorum.model.ExpiringCache;
import io.kvorum.model.OperatorError;
import io.kvorum.model.Sha256;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Sends the images of a pod to a webhook in an ImageReview. Responses are cached, failures are not. Thread-safe. */
final class ImagePolicyWebhook implements AdmissionPlugin {
    private static final String DOMAIN = ".image-policy.k8s.io/";
    private static final String AUDIT_PREFIX = "imagepolicywebhook" + DOMAIN;

    /** @param failsOpen whether pods are admitted while the webhook fails */
    private record Settings(
            WebhookKubeconfig address,
            Duration allowedTtl,
            Duration deniedTtl,
            Duration retryBackoff,
            boolean failsOpen) {}

    private final Settings settings;
    private final InstantSource clock;
    private final ExternalWebhook webhook;
    private final ExpiringCache<String, JsonNode> responses;

    private ImagePolicyWebhook(Settings settings, InstantSource clock) {
        this.settings = settings;
        this.clock = clock;
        this.webhook = new ExternalWebhook(settings.address());
        this.responses = new ExpiringCache<>(clock);
    }

    static OptionalPlugins.Factory read(Section configuration) {
        Section policy = configuration
                .section("imagePolicy")
                .with("kubeConfigFile", "allowTTL", "denyTTL", "retryBackoff", "defaultAllow");
        String file = policy.text("kubeConfigFile");
        if (file.isEmpty()) {
            throw new OperatorError(
                    "ImagePolicyWebhook requires imagePolicy.kubeConfigFile in admission-control-config-file");
        }
        var settings = new Settings(
                WebhookKubeconfig.read(Path.of(file)),
                Duration.ofSeconds(amount(policy, "allowTTL", 300)),
                Duration.ofSeconds(amount(policy, "denyTTL", 30)),
                Duration.ofMillis(amount(policy, "retryBackoff", 500)),
                policy.flag("defaultAllow"));
        return context -> new ImagePolicyWebhook(settings, context.clock());
    }

    /** In the file, 0 selects the default and -1 means none. */
    private static int amount(Section policy, String field, int fallback) {
        int value = policy.number(field);
        return value == 0 ? fallback : Math.max(0, value);
    }

    @Override
    public boolean callsWebhooks() {
        return true;
    }

    @Override
    public void check(AdmissionRequest request) {
        if (!PodContainers.mayChange(request)) {
            return;
        }
        ObjectNode spec = spec(AdmissionRequests.object(request), request.namespace());
        if (request.old() != null && spec.equals(spec(request.old(), request.namespace()))) {
            return;
        }
        String key = Sha256.hex(spec.toString());
        Optional<JsonNode> status =
                responses.find(key).or(() -> call(key, spec)).or(() -> retry(key, spec));
        if (status.isPresent()) {
            enforce(request, status.get());
        } else if (settings.failsOpen()) {
            request.context().note(AUDIT_PREFIX + "failed-open", "true");
        } else {
            throw AdmissionRequests.forbidden(request, "failed to call the image policy webhook");
        }
    }

    private static ObjectNode spec(ObjectNode pod, String namespace) {
        ObjectNode spec = Tree.object().put("namespace", namespace);
        PodContainers.of(pod)
                .forEach(container ->
                        spec.withArrayProperty("containers").addObject().put("image", Tree.text(container, "image")));
        Tree.textMap(pod, "metadata", "annotations").forEach((key, value) -> {
            if (key.contains(DOMAIN)) {
                spec.withObjectProperty("annotations").put(key, value);
            }
        });
        return spec;
    }

    private Optional<JsonNode> call(String key, ObjectNode spec) {
        Optional<JsonNode> status = webhook.review("imagepolicy.k8s.io/v1alpha1", "ImageReview", spec);
        status.ifPresent(known -> responses.keep(
                key,
                known,
                clock.instant().plus(Tree.flag(known, "allowed") ? settings.allowedTtl() : settings.deniedTtl())));
        return status;
    }

    private Optional<JsonNode> retry(String key, ObjectNode spec) {
        try {
            Thread.sleep(settings.retryBackoff());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the call then fails the request
        }
        return call(key, spec);
    }

    private static void enforce(AdmissionRequest request, JsonNode status) {
        Tree.textMap(status, "auditAnnotations")
                .forEach((key, value) -> request.context().note(AUDIT_PREFIX + key, value));
        if (!Tree.flag(status, "allowed")) {
            String reason = Tree.text(status, "reason");
            throw AdmissionRequests.forbidden(
                    request,
                    reason.isEmpty()
                            ? "one or more images rejected by webhook backend"
                            : "image policy webhook backend denied one or more images: " + reason);
        }
    }

    void close() {
        webhook.close();
    }
}
