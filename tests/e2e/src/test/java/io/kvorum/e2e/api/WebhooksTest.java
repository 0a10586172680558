package io.kvorum.e2e.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.kvorum.e2e.api.WebhookOperator.Mood;
import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import io.kvorum.e2e.fixture.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests an operator's webhooks while the operator is healthy, failing and gone. */
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class WebhooksTest {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final String WIDGETS = """
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: widgets.example.com}
        spec:
          group: example.com
          scope: Namespaced
          names: {plural: widgets, kind: Widget}
          versions:
            - name: v1
              served: true
              storage: true
              schema: {openAPIV3Schema: {type: object, properties: {width: {type: integer}}}}
            - name: v1beta1
              served: true
              storage: false
              schema: {openAPIV3Schema: {type: object, properties: {width: {type: string}}}}
        """;

    @RegisterExtension
    private static final Lab lab = new Lab("hooks", "10.111.0", 1);

    private static OneServer server;
    private static KubernetesClient client;
    private static WebhookOperator operator;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        server = OneServer.start(lab);
        client = new KubernetesClientBuilder()
                .withConfig(Config.fromKubeconfig(Files.readString(server.kubeconfig())))
                .withHttpClientFactory(new JdkHttpClientFactory())
                .build();
        // The test process's address in the lab network.
        operator = new WebhookOperator(client, directory, lab.address("h1").replaceFirst("\\d+$", "253"));
    }

    @AfterAll
    static void stop() {
        if (operator != null) {
            operator.close();
        }
        if (client != null) {
            client.close();
        }
    }

    private static String label(String map) {
        return client.configMaps()
                .inNamespace("default")
                .withName(map)
                .get()
                .getMetadata()
                .getLabels()
                .get("by");
    }

    @Test
    @Order(1)
    void webhookMutationsWarningsAndRejectionsReachTheClient() {
        operator.registerAdmission();

        Shell.Outcome made = server.tryKubectl("create", "configmap", "hall");

        assertThat(made.expectSuccess()).contains("created");
        assertThat(made.err()).contains("Warning: widgets are watched");
        assertThat(label("hall")).isEqualTo("widget-operator");
        assertThat(server.tryKubectl("create", "configmap", "forbidden").err())
                .contains(
                        "admission webhook \"names.widgets.example\" denied the request: that name is taken by a widget");
    }

    @Test
    @Order(2)
    void customResourceIsReadAndWrittenInEitherVersion() {
        operator.register(client.getKubernetesSerialization().unmarshal(WIDGETS, CustomResourceDefinition.class));
        server.kubectl("wait", "--for=condition=Established", "crd/widgets.example.com", "--timeout=30s");
        String widget = "{apiVersion: example.com/v1beta1, kind: Widget, metadata: {name: front}, width: 90cm}";
        Await.until(
                "a widget",
                SOON,
                () -> server.kubectlWith(widget, "apply", "-f", "-").exitCode() == 0,
                server::log);
        assertThat(server.kubectl("get", "widgets.v1.example.com", "front", "-o", "jsonpath={.width}"))
                .isEqualTo("90");
        assertThat(server.kubectl("get", "widgets.v1beta1.example.com", "-o", "jsonpath={.items[*].width}"))
                .isEqualTo("90cm");
    }

    @Test
    @Order(3)
    void errorNamesTheWebhookThatTimesOutOrReturnsInvalidJson() {
        operator.feel(Mood.SILENT);
        assertThat(server.tryKubectl("create", "configmap", "silent").err())
                .contains("failed calling webhook \"label.widgets.example\"", "no response within 2 s");
        operator.feel(Mood.CONFUSED);
        assertThat(server.tryKubectl("create", "configmap", "confused").err())
                .contains("failed calling webhook \"label.widgets.example\"", "is not JSON");
        operator.feel(Mood.WELL);
        server.kubectl("create", "configmap", "well");
    }

    @Test
    @Order(4)
    void commandInTheErrorMessageRemovesAnUnreachableWebhook() {
        operator.close();
        for (String sort : new String[] {"mutating", "validating"}) {
            String error = server.tryKubectl("create", "configmap", "orphan").err();
            assertThat(error).contains("kubectl delete " + sort + "webhookconfiguration widget-operator");
            server.kubectl("delete", sort + "webhookconfiguration", "widget-operator");
        }
        Await.until(
                "a write without webhooks",
                SOON,
                () -> server.tryKubectl("create", "configmap", "orphan").exitCode() == 0,
                server::log);
        assertThat(server.kubectl("get", "widgets.v1.example.com", "front", "-o", "jsonpath={.width}"))
                .isEqualTo("90");
    }
}
