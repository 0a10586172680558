package io.kvorum.status.doctor.probe;

import io.kvorum.http.client.ServerJson;
import io.kvorum.http.client.ServerResponse;
import io.kvorum.model.task.BoundedCall;
import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.WebhookFacts;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Lists the admission webhooks, and tries dry-run writes through them. Thread-safe. */
final class WebhookProbe {
    /** The timeout of a dry-run write. It is longer than the largest timeout of a webhook, which is 30 s. */
    private static final Duration WRITE_LIMIT = Duration.ofSeconds(35);

    private static final Duration READ_LIMIT = Duration.ofSeconds(10);
    private static final List<String> RESOURCES =
            List.of("mutatingwebhookconfiguration", "validatingwebhookconfiguration");
    private static final Pattern LABEL = Pattern.compile("[a-z0-9][-a-z0-9]*");
    private static final String POD_SPEC = """
            {"containers":[{"name":"doctor","image":"docker.io/rancher/mirrored-pause:3.6"}]}""";
    private static final List<Sample> SAMPLES = List.of(
            new Sample("v1", "ConfigMap", ""),
            new Sample("v1", "Secret", ""),
            new Sample("v1", "Pod", ",\"spec\":" + POD_SPEC),
            new Sample("apps/v1", "Deployment", """
                    ,"spec":{"selector":{"matchLabels":{"app":"doctor"}},
                    "template":{"metadata":{"labels":{"app":"doctor"}},"spec":%s}}""".formatted(POD_SPEC)));

    private final ClusterClient client;
    private final URI server;

    private record Sample(String apiVersion, String kind, String fields) {}

    WebhookProbe(ClusterClient client, URI server) {
        this.client = client;
        this.server = server;
    }

    Fact<WebhookFacts> measure() {
        return Fact.gather(READ_LIMIT.multipliedBy(2), this::webhooks)
                .map(webhooks -> new WebhookFacts(webhooks, webhooks.isEmpty() ? List.of() : dryRuns()));
    }

    private List<WebhookFacts.Webhook> webhooks() throws IOException {
        List<WebhookFacts.Webhook> webhooks = new ArrayList<>();
        for (String resource : RESOURCES) {
            for (JsonNode configuration : client.read(
                            server,
                            "/apis/admissionregistration.k8s.io/v1/" + resource + "s?resourceVersion=0",
                            JsonNode.class)
                    .path("items")) {
                String name = configuration.path("metadata").path("name").asString("");
                configuration.path("webhooks").forEach(webhook -> webhooks.add(webhook(resource, name, webhook)));
            }
        }
        return webhooks;
    }

    private WebhookFacts.Webhook webhook(String resource, String configuration, JsonNode webhook) {
        JsonNode service = webhook.path("clientConfig").path("service");
        String namespace = service.path("namespace").asString("");
        String name = service.path("name").asString("");
        boolean failsClosed = !webhook.path("failurePolicy").asString("").equals("Ignore")
                && !webhook.path("rules").isEmpty();
        Fact<Boolean> lacksEndpoints = name.isEmpty() || !failsClosed
                ? Fact.of(false)
                : Fact.gather(READ_LIMIT, () -> lacksEndpoints(namespace, name));
        return new WebhookFacts.Webhook(
                resource,
                configuration,
                webhook.path("name").asString(""),
                failsClosed,
                name.isEmpty() ? "" : namespace + "/" + name,
                lacksEndpoints);
    }

    private boolean lacksEndpoints(String namespace, String name) throws IOException {
        if (!LABEL.matcher(namespace).matches() || !LABEL.matcher(name).matches()) {
            return true;
        }
        ServerResponse service = client.get(server, "/api/v1/namespaces/%s/services/%s".formatted(namespace, name));
        if (service.status() == 404) {
            return true;
        }
        if (service.read(JsonNode.class).path("spec").has("externalName")) {
            return false;
        }
        String slices =
                "/apis/discovery.k8s.io/v1/namespaces/%s/endpointslices?labelSelector=kubernetes.io/service-name%%3D%s"
                        .formatted(namespace, name);
        return client.read(server, slices, JsonNode.class)
                .path("items")
                .valueStream()
                .flatMap(slice -> slice.path("endpoints").valueStream())
                .noneMatch(endpoint -> endpoint.path("conditions").path("ready").asBoolean(true));
    }

    private List<WebhookFacts.DryRun> dryRuns() {
        Map<String, BoundedCall<WebhookFacts.Outcome>> writes = new LinkedHashMap<>();
        for (String namespace : List.of("default", "kube-system")) {
            for (Sample sample : SAMPLES) {
                writes.put(
                        "a %s in %s".formatted(sample.kind(), namespace),
                        BoundedCall.start(WRITE_LIMIT, () -> dryRun(sample, namespace)));
            }
        }
        return writes.entrySet().stream()
                .map(write -> new WebhookFacts.DryRun(write.getKey(), Fact.await(write.getValue())))
                .toList();
    }

    private WebhookFacts.Outcome dryRun(Sample sample, String namespace) throws IOException {
        String path = "/%s/%s/namespaces/%s/%ss?dryRun=All"
                .formatted(
                        sample.apiVersion().contains("/") ? "apis" : "api",
                        sample.apiVersion(),
                        namespace,
                        sample.kind().toLowerCase(Locale.ROOT));
        String object = """
                {"apiVersion":"%s","kind":"%s","metadata":{"generateName":"k3s-doctor-"}%s}""".formatted(sample.apiVersion(), sample.kind(), sample.fields());
        ServerResponse response = client.post(server, path, object);
        return new WebhookFacts.Outcome(
                response.status(), response.read(ServerJson.Message.class).message());
    }
}
