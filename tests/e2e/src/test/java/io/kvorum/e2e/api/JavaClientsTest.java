package io.kvorum.e2e.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.LocalPortForward;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.fabric8.kubernetes.client.okhttp.OkHttpClientFactory;
import io.fabric8.kubernetes.client.vertx5.Vertx5HttpClientFactory;
import io.kubernetes.client.Exec;
import io.kubernetes.client.informer.SharedInformerFactory;
import io.kubernetes.client.openapi.ApiClient;
import io.kubernetes.client.openapi.apis.CoreV1Api;
import io.kubernetes.client.util.ClientBuilder;
import io.kubernetes.client.util.KubeConfig;
import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the Java client libraries with their default settings. */
@Timeout(180)
class JavaClientsTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    @RegisterExtension
    private static final Lab lab = new Lab("java", "10.101.0", 1);

    private static OneServer server;

    @BeforeAll
    static void start() throws IOException {
        server = OneServer.start(lab);
    }

    static Stream<HttpClient.Factory> waysToSpeak() {
        return Stream.of(new Vertx5HttpClientFactory(), new OkHttpClientFactory(), new JdkHttpClientFactory());
    }

    private static KubernetesClient fabric8(HttpClient.Factory http) {
        return new KubernetesClientBuilder()
                .withConfig(Config.fromKubeconfig(server.kubeconfig().toFile()))
                .withHttpClientFactory(http)
                .build();
    }

    private static ApiClient official() {
        try (var kubeconfig = Files.newBufferedReader(server.kubeconfig())) {
            return ClientBuilder.kubeconfig(KubeConfig.loadKubeConfig(kubeconfig))
                    .build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Pod web(String name) {
        return new PodBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace("default")
                .endMetadata()
                .withNewSpec()
                .withTerminationGracePeriodSeconds(1L)
                .addNewContainer()
                .withName("web")
                .withImage("nginx")
                .withImagePullPolicy("IfNotPresent")
                .endContainer()
                .endSpec()
                .build();
    }

    @ParameterizedTest
    @MethodSource("waysToSpeak")
    void fabric8ObservesChanges(HttpClient.Factory http) throws Exception {
        try (KubernetesClient client = fabric8(http)) {
            BlockingQueue<String> seen = new LinkedBlockingQueue<>();
            try (var informer = client.configMaps().inNamespace("default").inform(new ResourceEventHandler<>() {
                @Override
                public void onAdd(ConfigMap map) {
                    seen.add("+" + map.getMetadata().getName());
                }

                @Override
                public void onUpdate(ConfigMap before, ConfigMap after) {
                    // The test changes none.
                }

                @Override
                public void onDelete(ConfigMap map, boolean isUnknown) {
                    seen.add("-" + map.getMetadata().getName());
                }
            })) {
                assertThat(informer.hasSynced()).isTrue();
                seen.clear();
                ConfigMap map = new ConfigMapBuilder()
                        .withNewMetadata()
                        .withName("watched")
                        .withNamespace("default")
                        .endMetadata()
                        .build();
                client.resource(map).create();
                assertThat(seen.poll(SOON.toSeconds(), TimeUnit.SECONDS)).isEqualTo("+watched");
                client.resource(map).delete();
                assertThat(seen.poll(SOON.toSeconds(), TimeUnit.SECONDS)).isEqualTo("-watched");
            }
        }
    }

    @ParameterizedTest
    @MethodSource("waysToSpeak")
    void fabric8WaitsForAPodAndConnectsToIt(HttpClient.Factory http) throws Exception {
        try (KubernetesClient client = fabric8(http)) {
            Pod pod = client.resource(web("talks")).create();
            var running = client.pods().inNamespace("default").withName("talks");
            try {
                running.waitUntilReady(SOON.toSeconds(), TimeUnit.SECONDS);
                var out = new ByteArrayOutputStream();
                try (var command = running.writingOutput(out).exec("sh", "-c", "echo here; exit 3")) {
                    assertThat(command.exitCode().get(SOON.toSeconds(), TimeUnit.SECONDS))
                            .isEqualTo(3);
                }
                assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("here\n");
                try (LocalPortForward forward = running.portForward(80);
                        var browser = java.net.http.HttpClient.newHttpClient()) {
                    var page = browser.send(
                            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + forward.getLocalPort()))
                                    .timeout(SOON)
                                    .build(),
                            BodyHandlers.ofString());
                    assertThat(page.statusCode()).isEqualTo(200);
                }
            } finally {
                client.resource(pod).delete();
                running.waitUntilCondition(java.util.Objects::isNull, SOON.toSeconds(), TimeUnit.SECONDS);
            }
        }
    }

    @Test
    void theOfficialClientReadsOurKubeconfigWatchesAndRunsCommands() throws Exception {
        ApiClient client = official();
        var core = new CoreV1Api(client);
        assertThat(core.listNode().execute().getItems()).hasSize(1);

        server.kubectl("run", "official", "--image=nginx", "--image-pull-policy=IfNotPresent");
        server.kubectl("wait", "--for=condition=Ready", "pod/official", "--timeout=60s");
        Process command = new Exec(client)
                .exec("default", "official", new String[] {"sh", "-c", "read word; echo $word there"}, true, false);
        try (var input = command.getOutputStream()) {
            new ByteArrayInputStream("who is\n".getBytes(StandardCharsets.UTF_8)).transferTo(input);
            input.flush();
            try (InputStream output = command.getInputStream()) {
                assertThat(output.readNBytes("who is there\n".length()))
                        .asString()
                        .isEqualTo("who is there\n");
                // The client loses the exit code if its streams are closed before the code arrives.
                assertThat(command.waitFor()).isZero();
            }
        }

        client.setReadTimeout(0);
        var informers = new SharedInformerFactory(client);
        var pods = informers.sharedIndexInformerFor(
                parameters -> core.listNamespacedPod("default")
                        .resourceVersion(parameters.resourceVersion)
                        .timeoutSeconds(parameters.timeoutSeconds)
                        .watch(parameters.watch)
                        .buildCall(null),
                io.kubernetes.client.openapi.models.V1Pod.class,
                io.kubernetes.client.openapi.models.V1PodList.class);
        informers.startAllRegisteredInformers();
        try {
            Await.until(
                    "the informer has the pod", SOON, () -> pods.getIndexer().getByKey("default/official") != null);
            server.kubectl("delete", "pod", "official", "--grace-period=1");
            Await.until("the informer saw it go", SOON, () -> pods.getIndexer().getByKey("default/official") == null);
        } finally {
            informers.stopAllRegisteredInformers();
        }
    }

    static Stream<Named<Function<String, SampleOperator>>> keepers() {
        return Stream.of(
                Named.of("fabric8", identity -> new Fabric8Operator(fabric8(new JdkHttpClientFactory()), identity)),
                Named.of(
                        "official",
                        identity -> new OfficialClientOperator(official().setReadTimeout(0), identity)));
    }

    @ParameterizedTest
    @MethodSource("keepers")
    void anOperatorIsElectedUsesFinalizersAndFailsOver(Function<String, SampleOperator> keepers) {
        server.apply("""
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
                      subresources: {status: {}}
                      schema:
                        openAPIV3Schema:
                          type: object
                          properties: {status: {type: object, properties: {keeper: {type: string}}}}
                """);
        server.kubectl("wait", "--for=condition=Established", "crd/widgets.example.com", "--timeout=30s");
        SampleOperator first = keepers.apply("first");
        Await.until("the first operator leads", SOON, first::leads);
        try (SampleOperator second = keepers.apply("second")) {
            try (first) {
                assertThat(keeper("front")).isEqualTo("first");
                assertThat(second.leads()).isFalse();
            }
            assertThat(keeper("back")).isEqualTo("second");
            assertThat(server.kubectl("delete", "widgets", "--all", "--timeout=30s"))
                    .contains("\"front\" deleted", "\"back\" deleted");
        }
    }

    /** Creates a Widget and returns the operator that handles it. */
    private static String keeper(String widget) {
        server.apply("{apiVersion: example.com/v1, kind: Widget, metadata: {name: %s}}".formatted(widget));
        server.kubectl("wait", "--for=jsonpath={.status.keeper}", "widget/" + widget, "--timeout=60s");
        return server.kubectl("get", "widget", widget, "-o", "jsonpath={.status.keeper}");
    }
}
