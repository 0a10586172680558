package io.kvorum.ingress;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.Json;
import io.kvorum.client.MemoryApi;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.http.Exchange;
import io.kvorum.ingress.migration.NginxObjects;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Updates of the values, rollouts and the removal of nginx, against an in-memory API that accepts every dry run. */
@Timeout(60)
class UpgradeTest {
    private static final ClusterState SITE = ReleaseTest.upgraded(List.of(), Set.of());

    private final MemoryApi server = new MemoryApi(InstantSource.system());

    @AutoClose
    private final KubernetesClient client = Clients.inProcess(this::handle, List.of());

    private final ObjectApi api = new ObjectApi(client);

    @AutoClose
    private final EventRecorder events = new EventRecorder(api, "traefik-controller", "test", InstantSource.system());

    @BeforeEach
    void createNamespace() {
        api.create(new NamespaceBuilder()
                .withNewMetadata()
                .withName("kube-system")
                .endMetadata()
                .build());
    }

    private void handle(Exchange exchange) throws IOException {
        if (exchange.query().first("dryRun").isPresent()) {
            exchange.respond(200, "application/json", exchange.body().readAllBytes());
        } else {
            server.handle(exchange);
        }
    }

    private static HelmChartConfig config(String spec) {
        return Json.read("""
                apiVersion: helm.cattle.io/v1
                kind: HelmChartConfig
                metadata: {name: traefik, namespace: kube-system, resourceVersion: "1"}
                spec: %s
                """.formatted(spec), HelmChartConfig.class);
    }

    private void storeAccepted(String values) {
        byte[] stored =
                Json.object().set("values", JsonTrees.ofYaml(values)).toString().getBytes(StandardCharsets.UTF_8);
        Manifest secret = Manifest.of("v1", "Secret", "traefik-release");
        secret.object().putObject("data").put("values", stored);
        api.createAt(
                "/api/v1/namespaces/kube-system/secrets",
                Json.read(secret.object().toString(), Map.class));
    }

    private Optional<ValuesReview.Choice> update(String values) {
        return choose(Json.object().put("valuesContent", values).toString());
    }

    private Optional<ValuesReview.Choice> choose(String spec) {
        return new ValuesReview(api, new Installation(api), CrdInstaller.ofGatewayApi(api), events, System::nanoTime)
                .choose(Optional.of(config(spec)), SITE);
    }

    private String statusProblem() {
        return ProblemReport.VALUES
                .find(api)
                .map(report -> report.getData().get("problem"))
                .orElse("");
    }

    private List<String> messages() {
        return client.v1().events().inNamespace("kube-system").list().getItems().stream()
                .map(event -> event.getReason() + ": " + event.getMessage())
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        service: {loadBalancerSourceRanges: [10.0.0.0/8]}           | Service: {loadBalancerSourceRanges: [10.0.0.0/8]}
        additionalArguments: [--entryPoints.web.http.middlewares=a] | additionalArgument: [--entryPoints.web.http.middlewares=a]
        ports: {web: {expose: false}}                               | ports: {web: {expose: {defaults: false}}}
        ports: {web: null}                                          | ports: {web: {enabled: false}}
        ports: {web: {middlewares: [a, b]}}                         | ports: {web: {middlewares: [a], middleware: [b]}}
        metrics: {prometheus: null}                                 | metrics: {prometheus: {enabled: false}}
        tlsOptions: {default: {sniStrict: true}}                    | tlsOptions: {default: {snistrict: true}}
        providers: {file: {enabled: true, content: a}}              | file: {enabled: true, content: a}
        ingressRoute: {dashboard: {enabled: true, matchRule: a}}    | ingressRoute: {dashboard: {enabled: true, match: a}}
        """)
    void anUpdateWithUnknownKeysCannotRemoveARestriction(String before, String after) {
        storeAccepted(before);

        assertThat(update(after).orElseThrow().values()).isEqualTo(JsonTrees.ofYaml(before));
        assertThat(statusProblem()).contains("ValuesHeldBack", "the previous configuration stays");
        eventually(() ->
                assertThat(messages()).singleElement().asString().startsWith("ValuesHeldBack: the update removes "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        service: {loadBalancerSourceRanges: [10.0.0.0/8]}        | {}
        service: {loadBalancerSourceRanges: [10.0.0.0/8]}        | {stray: 1, service: {loadBalancerSourceRanges: [10.1.0.0/16]}}
        service: {loadBalancerSourceRanges: [10.0.0.0/8]}        | {stray: 1, service: {spec: {loadBalancerSourceRanges: [10.0.0.0/8]}}}
        additionalArguments: [--api.insecure, --log.level=DEBUG] | {stray: 1}
        ingressRoute: {dashboard: {enabled: true, matchRule: a}} | {stray: 1}
        ports: {own: {port: 81, middlewares: [a]}}               | {stray: 1}
        """)
    void otherUpdatesAreApplied(String before, String after) {
        storeAccepted(before);

        assertThat(update(after).orElseThrow().values()).isEqualTo(JsonTrees.ofYaml(after));
    }

    @Test
    void aMissingTraefikIsReportedUntilTheValuesAreCorrected() {
        assertThat(update("rbac: {secretResourceNames: [a]}")).isEmpty();
        assertThat(statusProblem()).contains("Traefik is not installed");

        assertThat(update("ports: {web: {exposePort: 81}}")).isPresent();
        assertThat(statusProblem()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{valuesContent: 'service: {loadBalancerSourceRanges: [10.0.0.0/8'}",
                "{valuesSecrets: [{name: missing, keys: [values.yaml]}]}"
            })
    void unreadableValuesAreNotReplacedByTheDefaults(String spec) {
        assertThat(choose(spec)).isEmpty();

        eventually(() -> assertThat(messages())
                .singleElement()
                .asString()
                .startsWith("ValuesRejected: ")
                .contains("Traefik is not installed"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        Deployment | {replicas: 1} | {replicas: 2, updatedReplicas: 1, availableReplicas: 1} | {"replicas": 1}
        Deployment | {replicas: 2} | {replicas: 2, updatedReplicas: 2}                       | {"availableReplicas": 1}
        DaemonSet  | {}            | {desiredNumberScheduled: 1, numberAvailable: 1}         | {"updatedNumberScheduled": 1}
        """)
    void aStalledRolloutIsReportedUntilItFinishes(String kind, String spec, String stalled, String finished) {
        Manifest workload = Manifest.of("apps/v1", kind, "traefik");
        workload.spec().setAll(JsonTrees.ofYaml(spec));
        api.createAt(
                workload.path().replace("/traefik", ""),
                Json.read(workload.object().toString(), Map.class));
        api.mergePatchAt(workload.path() + "/status", "{\"status\":%s}".formatted(JsonTrees.ofYaml(stalled)));
        var nanos = new AtomicLong();
        var monitor = new RolloutMonitor(api, events, nanos::get);
        Optional<HelmChartConfig> config = Optional.of(config("{}"));

        assertThat(monitor.check(config)).isTrue();
        assertThat(ProblemReport.ROLLOUT.find(api)).isEmpty();
        nanos.set(RolloutMonitor.LIMIT.toNanos());
        monitor.check(config);
        assertThat(ProblemReport.ROLLOUT.find(api)).isPresent();
        eventually(() -> assertThat(messages()).singleElement().asString().startsWith("RolloutStalled: "));

        api.mergePatchAt(workload.path() + "/status", "{\"status\":%s}".formatted(finished));
        assertThat(monitor.check(config)).isFalse();
        assertThat(ProblemReport.ROLLOUT.find(api)).isEmpty();
    }

    @Test
    void theRecordMakesThePreviousReleaseApplyAllValues() {
        assertThat(Installation.storedForm(Json.object().put("a", 1)))
                .hasToString("{\"defersObjects\":false,\"values\":{\"a\":1}}");
    }

    @ParameterizedTest
    @CsvSource({"app.kubernetes.io/managed-by, 0", "app.kubernetes.io/instance, 1"})
    void storedNginxObjectsAreRemovedAndTraefikRemains(String selectorLabel, int deployments) {
        String nginx = "{app.kubernetes.io/name: traefik, app.kubernetes.io/managed-by: kvorum}";
        create(Secret.class, "ingress-routes", nginx, "");
        create(Deployment.class, "traefik", nginx, "spec: {selector: {matchLabels: {%s: a}}}".formatted(selectorLabel));
        create(ReplicaSet.class, "traefik-nginx", nginx, "");
        create(ReplicaSet.class, "traefik-oldest", "{app.kubernetes.io/name: ingress}", "");
        create(ReplicaSet.class, "traefik-current", Names.podLabels().toString(), "");
        create(ReplicaSet.class, "own", "{app.kubernetes.io/name: ingress}", "");

        NginxObjects.remove(api);

        assertThat(client.apps().replicaSets().inNamespace("kube-system").list().getItems())
                .extracting(set -> set.getMetadata().getName())
                .containsExactlyInAnyOrder("traefik-current", "own");
        assertThat(client.apps().deployments().inNamespace("kube-system").list().getItems())
                .hasSize(deployments);
        assertThat(client.secrets().inNamespace("kube-system").list().getItems())
                .isEmpty();
    }

    private void create(Class<? extends HasMetadata> kind, String name, String labels, String rest) {
        api.create(Json.read(
                "metadata: {namespace: kube-system, name: %s, labels: %s}\n%s".formatted(name, labels, rest), kind));
    }
}
