package io.kvorum.e2e.api;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.api.model.admission.v1.AdmissionRequest;
import io.fabric8.kubernetes.api.model.admission.v1.AdmissionResponse;
import io.fabric8.kubernetes.api.model.admission.v1.AdmissionResponseBuilder;
import io.fabric8.kubernetes.api.model.admission.v1.AdmissionReview;
import io.fabric8.kubernetes.api.model.admission.v1.AdmissionReviewBuilder;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.MutatingWebhookBuilder;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.MutatingWebhookConfigurationBuilder;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.RuleWithOperations;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.RuleWithOperationsBuilder;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.ValidatingWebhookBuilder;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.ValidatingWebhookConfigurationBuilder;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.WebhookClientConfig;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.WebhookClientConfigBuilder;
import io.fabric8.kubernetes.api.model.apiextensions.v1.ConversionReview;
import io.fabric8.kubernetes.api.model.apiextensions.v1.ConversionReviewBuilder;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.LeafProfile;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ReloadableKeyManager;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;

/**
 * A sample operator that registers webhooks behind a Service with its own CA, and serves them from this process. It labels ConfigMaps,
 * rejects those named {@code forbidden}, and converts Widgets.
 */
final class WebhookOperator implements AutoCloseable {
    private static final String NAMESPACE = "default";
    private static final String NAME = "widget-operator";

    /** Behaviour of the admission webhook. */
    enum Mood {
        WELL,
        SILENT,
        CONFUSED
    }

    private final KubernetesClient client;
    private final KubernetesSerialization json;
    private final CertificateAuthority authority;
    private final HttpsServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final CountDownLatch end = new CountDownLatch(1);
    private volatile Mood mood = Mood.WELL;

    /** @param address that the cluster's servers can reach */
    WebhookOperator(KubernetesClient client, Path directory, String address)
            throws IOException, GeneralSecurityException {
        this.client = client;
        this.json = client.getKubernetesSerialization();
        this.authority = CertificateAuthority.openOrCreate(directory, "ca", "widget-ca", InstantSource.system());
        this.server = HttpsServer.create(new InetSocketAddress(address, 0), 16);
        String name = NAME + "." + NAMESPACE + ".svc";
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                new KeyManager[] {new ReloadableKeyManager(authority.issue(LeafProfile.server(NAME, List.of(name))))},
                null,
                null);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.setExecutor(threads);
        server.createContext("/admit", this::admit);
        server.createContext("/convert", this::convert);
        server.start();
        registerService(address);
    }

    void feel(Mood next) {
        mood = next;
    }

    private void registerService(String address) {
        Service service = new ServiceBuilder()
                .withNewMetadata()
                .withName(NAME)
                .withNamespace(NAMESPACE)
                .endMetadata()
                .withNewSpec()
                .addNewPort()
                .withPort(443)
                .endPort()
                .endSpec()
                .build();
        client.resource(service).create();
        client.resource(new EndpointSliceBuilder()
                        .withNewMetadata()
                        .withName(NAME)
                        .withNamespace(NAMESPACE)
                        .addToLabels("kubernetes.io/service-name", NAME)
                        .endMetadata()
                        .withAddressType("IPv4")
                        .addNewPort()
                        .withPort(server.getAddress().getPort())
                        .endPort()
                        .addNewEndpoint()
                        .withAddresses(address)
                        .endEndpoint()
                        .build())
                .create();
    }

    private String bundle() {
        return Base64.getEncoder().encodeToString(Pem.encode(authority.chain()).getBytes(StandardCharsets.UTF_8));
    }

    private WebhookClientConfig way() {
        return new WebhookClientConfigBuilder()
                .withCaBundle(bundle())
                .withNewService()
                .withName(NAME)
                .withNamespace(NAMESPACE)
                .withPath("/admit")
                .endService()
                .build();
    }

    private static RuleWithOperations newMaps() {
        return new RuleWithOperationsBuilder()
                .withOperations("CREATE")
                .withApiGroups("")
                .withApiVersions("v1")
                .withResources("configmaps")
                .build();
    }

    void registerAdmission() {
        client.resource(new MutatingWebhookConfigurationBuilder()
                        .withNewMetadata()
                        .withName(NAME)
                        .endMetadata()
                        .withWebhooks(new MutatingWebhookBuilder()
                                .withName("label.widgets.example")
                                .withAdmissionReviewVersions("v1")
                                .withSideEffects("None")
                                .withTimeoutSeconds(2)
                                .withRules(newMaps())
                                .withClientConfig(way())
                                .build())
                        .build())
                .create();
        client.resource(new ValidatingWebhookConfigurationBuilder()
                        .withNewMetadata()
                        .withName(NAME)
                        .endMetadata()
                        .withWebhooks(new ValidatingWebhookBuilder()
                                .withName("names.widgets.example")
                                .withAdmissionReviewVersions("v1")
                                .withSideEffects("None")
                                .withTimeoutSeconds(2)
                                .withRules(newMaps())
                                .withClientConfig(way())
                                .build())
                        .build())
                .create();
    }

    /** @param definition the definition whose conversion webhook this operator serves */
    void register(CustomResourceDefinition definition) {
        client.resource(definition
                        .edit()
                        .editSpec()
                        .withNewConversion()
                        .withStrategy("Webhook")
                        .withNewWebhook()
                        .withConversionReviewVersions("v1")
                        .withNewClientConfig()
                        .withCaBundle(bundle())
                        .withNewService()
                        .withName(NAME)
                        .withNamespace(NAMESPACE)
                        .withPath("/convert")
                        .endService()
                        .endClientConfig()
                        .endWebhook()
                        .endConversion()
                        .endSpec()
                        .build())
                .create();
    }

    private void admit(HttpExchange exchange) throws IOException {
        try (exchange) {
            AdmissionReview review = json.unmarshal(exchange.getRequestBody(), AdmissionReview.class);
            switch (mood) {
                case WELL -> answer(exchange, json.asJson(admitted(review)));
                case CONFUSED -> answer(exchange, "<html>not found</html>");
                case SILENT -> await();
            }
        }
    }

    private void await() {
        try {
            if (!end.await(60, TimeUnit.SECONDS)) {
                throw new IllegalStateException("nobody has ended the operator");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static AdmissionReview admitted(AdmissionReview review) {
        AdmissionRequest request = review.getRequest();
        var response = new AdmissionResponseBuilder().withUid(request.getUid()).withAllowed(true);
        boolean isLabelled =
                ((HasMetadata) request.getObject()).getMetadata().getLabels().containsKey("by");
        AdmissionResponse answer;
        if (!isLabelled) {
            String patch = "[{\"op\":\"add\",\"path\":\"/metadata/labels\",\"value\":{\"by\":\"widget-operator\"}}]";
            answer = response.withPatchType("JSONPatch")
                    .withPatch(Base64.getEncoder().encodeToString(patch.getBytes(StandardCharsets.UTF_8)))
                    .build();
        } else if (request.getName().equals("forbidden")) {
            answer = response.withAllowed(false)
                    .withStatus(new StatusBuilder()
                            .withCode(403)
                            .withMessage("that name is taken by a widget")
                            .build())
                    .build();
        } else {
            answer = response.withWarnings("widgets are watched").build();
        }
        return new AdmissionReviewBuilder().withResponse(answer).build();
    }

    /** A Widget of v1 has its {@code width} as a number, one of v1beta1 as text with a unit. */
    private void convert(HttpExchange exchange) throws IOException {
        try (exchange) {
            ConversionReview review = json.unmarshal(exchange.getRequestBody(), ConversionReview.class);
            String version = review.getRequest().getDesiredAPIVersion();
            List<Object> converted = new ArrayList<>();
            for (Object each : review.getRequest().getObjects()) {
                GenericKubernetesResource widget = json.convertValue(each, GenericKubernetesResource.class);
                Object width = widget.getAdditionalProperties().get("width");
                widget.getAdditionalProperties()
                        .put(
                                "width",
                                version.endsWith("v1")
                                        ? Integer.valueOf(String.valueOf(width).replace("cm", ""))
                                        : width + "cm");
                widget.setApiVersion(version);
                converted.add(widget);
            }
            answer(
                    exchange,
                    json.asJson(new ConversionReviewBuilder()
                            .withNewResponse()
                            .withUid(review.getRequest().getUid())
                            .withResult(
                                    new StatusBuilder().withStatus("Success").build())
                            .withConvertedObjects(converted)
                            .endResponse()
                            .build()));
        }
    }

    private static void answer(HttpExchange exchange, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(200, bytes.length);
        exchange.getResponseBody().write(bytes);
    }

    @Override
    public void close() {
        end.countDown();
        server.stop(0);
        threads.shutdownNow();
    }
}
