package io.kvorum.testkit;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@KvorumTest(cluster = KvorumTest.Cluster.PER_TEST)
@Tag("slow")
class WebhooksTest {
    private static final Pattern UID = Pattern.compile("\"uid\":\"([^\"]+)\"");

    @TempDir
    Path directory;

    Kvorum kvorum;

    private void applyWebhook(String clientConfig) throws IOException {
        kvorum.apply(Files.writeString(directory.resolve("webhook.yaml"), """
                apiVersion: admissionregistration.k8s.io/v1
                kind: ValidatingWebhookConfiguration
                metadata: {name: guard}
                webhooks:
                - name: guard.example.com
                  admissionReviewVersions: [v1]
                  sideEffects: None
                  rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]
                  namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: default}}
                  clientConfig: %s
                """.formatted(clientConfig)));
    }

    private void assertRejected(String message) throws IOException {
        Path file = Files.writeString(directory.resolve("object.yaml"), Samples.configMap("a"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> kvorum.apply(file))
                .withMessageContaining(message);
    }

    @Test
    void redirectedWebhookIsServedByTheTest() throws IOException {
        Webhooks webhooks = kvorum.webhooks();
        var server = com.sun.net.httpserver.HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.setHttpsConfigurator(new com.sun.net.httpserver.HttpsConfigurator(webhooks.sslContext()));
        server.createContext("/validate", exchange -> {
            String uid = UID.matcher(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8))
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group(1);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("""
                    {"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview",
                     "response": {"uid": "%s", "allowed": false, "status": {"message": "closed today"}}}""".formatted(uid).getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
        try {
            applyWebhook("{service: {namespace: operators, name: guard, path: /validate}}");

            webhooks.redirect("guard", server.getAddress().getPort());

            assertRejected("closed today");
        } finally {
            server.stop(0);
        }
    }

    /** The kernel treats 0.0.0.0 as this host, so nothing leaves it even if the guard fails. */
    @Test
    void webhookAtAnotherHostIsNotCalled() throws IOException {
        applyWebhook("{url: 'https://0.0.0.0:1/validate'}");

        assertRejected("connects only to loopback addresses");
    }

    @Test
    void conversionWebhookIsRedirected() throws IOException {
        kvorum.apply(Files.writeString(directory.resolve("shops.yaml"), """
                apiVersion: apiextensions.k8s.io/v1
                kind: CustomResourceDefinition
                metadata: {name: shops.example.com}
                spec:
                  group: example.com
                  scope: Namespaced
                  names: {kind: Shop, plural: shops}
                  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
                  conversion:
                    strategy: Webhook
                    webhook: {conversionReviewVersions: [v1], clientConfig: {service: {namespace: operators, name: shops, path: /convert}}}
                """));

        kvorum.webhooks().redirect("shops.example.com", 1);

        kvorum.await("crd", "shops.example.com")
                .field("spec.conversion.webhook.clientConfig.url", "https://127.0.0.1:1/convert");
    }

    @Test
    void redirectingAnUnknownWebhookIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> kvorum.webhooks().redirect("none", 8443))
                .withMessageContaining("apply it first");
    }
}
