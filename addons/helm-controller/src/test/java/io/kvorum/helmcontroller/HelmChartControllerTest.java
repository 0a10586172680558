package io.kvorum.helmcontroller;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvorum.client.ApiResource;
import io.kvorum.client.Clients;
import io.kvorum.client.Json;
import io.kvorum.client.MemoryApi;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.TrustedPlacement;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

@Timeout(60)
class HelmChartControllerTest {
    private static final ObjectKey SHOP = new ObjectKey("kube-system", "shop");
    private static final ObjectKey INSTALL = new ObjectKey("kube-system", "helm-install-shop");
    private static final ObjectKey DELETE = new ObjectKey("kube-system", "helm-delete-shop");

    private volatile Instant now = Instant.now();
    private final MemoryApi server = new MemoryApi(() -> now);
    private final KubernetesClient client = Clients.inProcess(server, List.of());
    private final ObjectApi api = new ObjectApi(client);
    private final Informers informers = new Informers(client);
    private final HelmChartController charts = new HelmChartController(
            client,
            informers,
            new HelmSettings(
                    "helm:1", 6443, "{\"limits\":{\"cpu\":\"1\"}}", Map.of("HTTPS_PROXY", "http://proxy:3128")),
            new TrustedPlacement.Leader("test", true),
            () -> now);

    @BeforeEach
    void start() throws InterruptedException {
        List<String> verbs = List.of("get");
        server.serve(new ApiResource("helm.cattle.io", "v1", "helmcharts", "HelmChart", true, verbs));
        server.serve(new ApiResource("helm.cattle.io", "v1", "helmchartconfigs", "HelmChartConfig", true, verbs));
        server.serve(new ApiResource(
                "rbac.authorization.k8s.io", "v1", "clusterrolebindings", "ClusterRoleBinding", false, verbs));
        api.create(new NamespaceBuilder()
                .withNewMetadata()
                .withName("kube-system")
                .endMetadata()
                .build());
        informers.of(Job.class).onChange((before, after) -> {
            if (after != null && after.getMetadata().getDeletionTimestamp() != null) {
                Thread.startVirtualThread(() -> collect(ObjectKey.of(after)));
            }
        });
        charts.start();
        assertThat(informers.start(Duration.ofSeconds(20))).isTrue();
    }

    @AfterEach
    void close() {
        charts.close();
        informers.close();
        client.close();
        server.shutDown();
    }

    /** Acts as the garbage collector does after a Job's pods are deleted. */
    private void collect(ObjectKey job) {
        api.mergePatch(Job.class, job, "{\"metadata\":{\"finalizers\":null}}");
    }

    private void chart(String spec) {
        HelmChart chart = Serialization.unmarshal(
                "---\n{apiVersion: helm.cattle.io/v1, kind: HelmChart, metadata: {name: shop, namespace: kube-system}, spec: {%s}}"
                        .formatted(spec),
                HelmChart.class);
        if (!api.createIfAbsent(chart)) {
            api.change(HelmChart.class, SHOP, found -> {
                found.setAdditionalProperty(
                        "spec", chart.getAdditionalProperties().get("spec"));
                return found;
            });
        }
    }

    private Job job(ObjectKey key) {
        return api.find(Job.class, key).orElseThrow(() -> new AssertionError("there is no Job " + key));
    }

    private Job installation() {
        eventually(() -> job(INSTALL));
        return job(INSTALL);
    }

    private static Map<String, String> environment(Job job) {
        Map<String, String> found = new TreeMap<>();
        job.getSpec()
                .getTemplate()
                .getSpec()
                .getContainers()
                .getFirst()
                .getEnv()
                .forEach((EnvVar each) -> found.put(each.getName(), each.getValue()));
        return found;
    }

    private static List<String> arguments(Job job) {
        return job.getSpec().getTemplate().getSpec().getContainers().getFirst().getArgs();
    }

    private void end(ObjectKey job, String condition) {
        end(job, condition, "");
    }

    private void end(ObjectKey job, String condition, String reason) {
        api.changeStatus(
                Job.class,
                job,
                found -> new JobBuilder(found)
                        .editOrNewStatus()
                        .addNewCondition()
                        .withType(condition)
                        .withStatus("True")
                        .withReason(reason)
                        .endCondition()
                        .endStatus()
                        .build());
    }

    private JsonNode status() {
        return Json.of(api.find(HelmChart.class, SHOP).orElseThrow()).path("status");
    }

    @Test
    void aPendingJobFollowsThePlacement() {
        chart("chart: shop");
        assertThat(isRestricted(installation())).isFalse();

        restrictPlacement();
        eventually(() -> assertThat(isRestricted(job(INSTALL))).isTrue());

        createServer("{key: dedicated, effect: NoSchedule}");
        eventually(() -> assertThat(isRestricted(job(INSTALL))).isFalse());
    }

    @Test
    void finishedPodsAreDeletedFromUntrustedNodesWithoutRunningHelmAgain() {
        createServer("");
        chart("chart: shop");
        String uid = installation().getMetadata().getUid();
        for (String node : List.of("test", "agent")) {
            api.create(Json.read("""
                    metadata:
                      name: %1$s
                      namespace: kube-system
                      ownerReferences: [{apiVersion: batch/v1, kind: Job, name: helm-install-shop, uid: "%2$s", controller: true}]
                    spec: {nodeName: %1$s}
                    """.formatted(node, uid), Pod.class));
        }
        eventually(() -> assertThat(informers.of(Pod.class).all()).hasSize(2));
        eventually(() -> assertThat(informers.of(Node.class).all()).hasSize(1));
        end(INSTALL, "Complete");

        restrictPlacement();

        eventually(() -> assertThat(informers.of(Pod.class).all())
                .map(pod -> pod.getSpec().getNodeName())
                .containsExactly("test"));
        assertThat(job(INSTALL).getMetadata().getUid()).isEqualTo(uid);
    }

    private static boolean isRestricted(Job job) {
        return TrustedPlacement.isRestricted(job.getSpec().getTemplate().getSpec());
    }

    private void restrictPlacement() {
        api.mergePatch(
                Namespace.class,
                TrustedPlacement.NAMESPACE,
                "{\"metadata\":{\"annotations\":{\"kvorum.io/trusted-placement\":\"true\"}}}");
    }

    private void createServer(String taints) {
        api.create(Json.read(
                "metadata: {name: test, labels: {node-role.kubernetes.io/control-plane: 'true'}}\nspec: {taints: [%s]}"
                        .formatted(taints),
                Node.class));
    }

    @Test
    void aJobInstallsTheChartAccordingToItsSpec() {
        chart("""
                chart: shop, repo: 'https://charts.example', version: '1.2', targetNamespace: web, createNamespace: true,
                timeout: 60s, set: {replicas: 2, tag: '1.20', till: '42', hosts: 'a,b', pin: 'a$$b$(NAME)', debug: 'true'},
                valuesContent: 'a: 1'""");

        Job job = installation();
        assertThat(arguments(job))
                .containsExactly(
                        "install",
                        "--create-namespace",
                        "--timeout",
                        "60s",
                        "--set",
                        "debug=true",
                        "--set-string",
                        "hosts=a\\,b",
                        "--set-string",
                        "pin=a$$$$b$$(NAME)",
                        "--set",
                        "replicas=2",
                        "--set-string",
                        "tag=1.20",
                        "--set-string",
                        "till=42");
        assertThat(environment(job))
                .containsEntry("NAME", "shop")
                .containsEntry("CHART", "shop")
                .containsEntry("REPO", "https://charts.example")
                .containsEntry("VERSION", "1.2")
                .containsEntry("TARGET_NAMESPACE", "web")
                .containsEntry("HTTPS_PROXY", "http://proxy:3128");
        assertThat(job.getSpec().getTemplate().getSpec().getServiceAccountName())
                .isEqualTo("helm-shop");
        assertThat(api.find(ServiceAccount.class, new ObjectKey("kube-system", "helm-shop")))
                .isPresent();
        eventually(() -> assertThat(status().path("jobName").asString("")).isEqualTo("helm-install-shop"));
        eventually(() -> assertThat(
                        client.resources(Event.class).inAnyNamespace().list().getItems())
                .extracting(Event::getReason)
                .contains("ApplyJob"));
    }

    @Test
    void helmRerunsOnlyWhenTheChartOrItsValuesChange() {
        chart("chart: shop, valuesSecrets: [{name: till, keys: [values]}]");
        String first = installation().getMetadata().getUid();
        end(INSTALL, "Complete");
        eventually(() -> assertThat(status().path("conditions").size()).isEqualTo(2));
        assertThat(job(INSTALL).getMetadata().getUid()).isEqualTo(first);

        api.create(Serialization.unmarshal(
                "---\n{apiVersion: helm.cattle.io/v1, kind: HelmChartConfig, metadata: {name: shop, namespace: kube-system},"
                        + " spec: {valuesContent: 'b: 2'}}",
                HelmChartConfig.class));

        eventually(() -> assertThat(job(INSTALL).getMetadata().getUid()).isNotEqualTo(first));
        eventually(() -> assertThat(api.find(Secret.class, new ObjectKey("kube-system", "chart-values-shop"))
                        .map(Secret::getStringData))
                .contains(Map.of("HelmChartConfigValuesContent", "b: 2")));
    }

    @Test
    void aHelmChartConfigThatTheCacheLacksIsUsed() {
        ApiResource configs = ApiResource.of(HelmChartConfig.class);
        // No watch reports this object.
        server.intercept(exchange -> {
            if (!exchange.path().equals(configs.path(SHOP))) {
                return false;
            }
            String config =
                    "{'apiVersion':'helm.cattle.io/v1','kind':'HelmChartConfig','spec':{'valuesContent':'b: 2'}}";
            exchange.respond(200, "application/json", config.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
            return true;
        });

        chart("chart: shop");
        installation();

        assertThat(api.find(Secret.class, new ObjectKey("kube-system", "chart-values-shop"))
                        .map(Secret::getStringData))
                .contains(Map.of("HelmChartConfigValuesContent", "b: 2"));
    }

    @Test
    void theHelmChartConfigControlsServerSideApply() {
        chart("chart: shop, forceConflicts: true, serverSide: auto");
        assertThat(arguments(installation())).containsExactly("install", "--server-side", "true", "--force-conflicts");

        api.create(Serialization.unmarshal(
                "---\n{apiVersion: helm.cattle.io/v1, kind: HelmChartConfig, metadata: {name: shop, namespace: kube-system},"
                        + " spec: {forceConflicts: false, serverSide: 'false'}}",
                HelmChartConfig.class));

        eventually(() -> assertThat(arguments(job(INSTALL))).containsExactly("install", "--server-side", "false"));
    }

    @Test
    void byDefaultAFailedUpgradeIsRetriedAndConflictsAreForced() {
        chart("chart: shop");

        assertThat(environment(installation()))
                .containsEntry("FAILURE_POLICY", "retry")
                .containsEntry("REPEAT_FIRST_INSTALL", "true")
                .containsEntry("FORCE_CONFLICTS", "true");
        assertThat(HelmChartController.definitions()).doesNotContain("default: reinstall");
    }

    @Test
    void reinstallInANewChartCounts() {
        chart("chart: shop, failurePolicy: reinstall, forceConflicts: false");

        assertThat(environment(installation()))
                .containsEntry("FAILURE_POLICY", "reinstall")
                .containsEntry("FORCE_CONFLICTS", "false");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kvorum                    | Apply  | chart         | {}                                     | retry
            kvorum                    | Apply  | failurePolicy | {}                                     | reinstall
            kubectl-client-side-apply | Update | failurePolicy | {"spec":{}}                            | retry
            kubectl-client-side-apply | Update | failurePolicy | {"spec":{"failurePolicy":"reinstall"}} | reinstall
            kubectl-create            | Update | failurePolicy | {}                                     | retry
            """)
    void storedReinstallCountsOnlyIfItWasApplied(
            String manager, String operation, String owned, String lastApplied, String policy) {
        storeWithReinstall("""
                annotations: {helmcharts.cattle.io/managed-by: helm-controller, kubectl.kubernetes.io/last-applied-configuration: '%s'},
                managedFields: [{manager: %s, operation: %s, fieldsV1: {'f:spec': {'f:%s': {}}}}]""".formatted(lastApplied, manager, operation, owned));

        assertThat(environment(installation())).containsEntry("FAILURE_POLICY", policy);
    }

    @Test
    void reinstallCountsOnceItIsWrittenAgain() {
        storeWithReinstall("annotations: {helmcharts.cattle.io/managed-by: helm-controller}");
        assertThat(environment(installation())).containsEntry("FAILURE_POLICY", "retry");
        assertThat(Json.of(api.find(HelmChart.class, SHOP).orElseThrow())
                        .path("spec")
                        .has("failurePolicy"))
                .isFalse();

        api.mergePatch(HelmChart.class, SHOP, "{\"spec\":{\"failurePolicy\":\"reinstall\"}}");

        eventually(() -> assertThat(environment(job(INSTALL))).containsEntry("FAILURE_POLICY", "reinstall"));
    }

    /** A server of release 1.1 applies its CRD at each start. */
    @Test
    void reinstallDoesNotCountWhileTheCrdFillsItIn() {
        server.serve(ApiResource.of(CustomResourceDefinition.class));
        api.create(Serialization.unmarshal(
                "---\n{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: helmcharts.helm.cattle.io},"
                        + " spec: {versions: [{schema: {openAPIV3Schema: {properties: {spec: {properties: {failurePolicy: {default: reinstall}}}}}}}]}}",
                CustomResourceDefinition.class));

        chart("chart: shop, failurePolicy: reinstall");

        assertThat(environment(installation())).containsEntry("FAILURE_POLICY", "retry");
    }

    @Test
    void removingTheStoredDefaultDoesNotChangeTheHash() {
        JsonNode none = Json.object().path("spec");
        var stored = new Chart(SHOP, Json.parse("{\"spec\":{\"failurePolicy\":\"reinstall\"}}"), none, "");

        assertThat(ChartHash.of(new Chart(SHOP, Json.parse("{\"spec\":{}}"), none, ""), api))
                .isEqualTo(ChartHash.of(stored, api));
    }

    private void storeWithReinstall(String metadata) {
        api.create(Serialization.unmarshal(
                ("---\n{apiVersion: helm.cattle.io/v1, kind: HelmChart, metadata: {name: shop, namespace: kube-system, %s},"
                                + " spec: {chart: shop, failurePolicy: reinstall}}")
                        .formatted(metadata),
                HelmChart.class));
    }

    @Test
    void aSpecWithoutAChartIsReportedAndRunsNothing() {
        chart("repo: 'https://charts.example', valuesContent: 'a: 1'");

        eventually(() -> assertThat(events()).extracting(Event::getReason).contains("NoChart"));
        assertThat(api.find(Job.class, INSTALL)).isEmpty();
    }

    @Test
    void aReleaseThatK3sInstalledIsNotInstalledAgainUntilItsChartChanges() {
        api.create(new JobBuilder()
                .withNewMetadata()
                .withNamespace("kube-system")
                .withName("helm-install-shop")
                .addToLabels(ChartJob.CHART, "shop")
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .build());
        end(INSTALL, "Complete");
        String first = job(INSTALL).getMetadata().getUid();

        chart("chart: shop");
        eventually(() -> assertThat(job(INSTALL).getMetadata().getAnnotations()).containsKey(ChartJob.HASH));
        assertThat(job(INSTALL).getMetadata().getUid()).isEqualTo(first);

        chart("chart: shop, version: '2'");
        eventually(() -> assertThat(job(INSTALL).getMetadata().getUid()).isNotEqualTo(first));
    }

    @Test
    void aDeletedChartStaysUntilHelmHasRemovedItsRelease() {
        chart("chart: shop");
        installation();

        api.delete(api.find(HelmChart.class, SHOP).orElseThrow(), ObjectApi.Dependents.BACKGROUND);

        eventually(() -> job(DELETE));
        assertThat(arguments(job(DELETE))).containsExactly("delete");
        assertThat(api.find(Job.class, INSTALL)).isEmpty();
        assertThat(api.find(HelmChart.class, SHOP)).isPresent();
        end(DELETE, "Complete");
        eventually(() -> assertThat(api.find(HelmChart.class, SHOP)).isEmpty());
        assertThat(server.count("clusterrolebindings.rbac.authorization.k8s.io"))
                .isZero();
    }

    @Test
    void aRecreatedChartKeepsThePreviousServiceAccount() {
        api.create(new ServiceAccountBuilder()
                .withNewMetadata()
                .withNamespace("kube-system")
                .withName("helm-shop")
                .addNewOwnerReference()
                .withApiVersion("helm.cattle.io/v1")
                .withKind("HelmChart")
                .withName("shop")
                .withUid("before")
                .endOwnerReference()
                .endMetadata()
                .build());
        chart("chart: shop");
        installation();
        assertThat(api.find(ServiceAccount.class, new ObjectKey("kube-system", "helm-shop"))
                        .orElseThrow()
                        .getMetadata()
                        .getOwnerReferences())
                .extracting(OwnerReference::getUid)
                .containsExactly(api.find(HelmChart.class, SHOP)
                        .orElseThrow()
                        .getMetadata()
                        .getUid());
    }

    /** Helm would not know it after the release's Secrets were deleted, or in another target namespace. */
    @Test
    void aChartThatWasDeployedIsNeverInstalledAgainFromTheStart() {
        chart("chart: shop");
        assertThat(environment(installation())).containsEntry("REPEAT_FIRST_INSTALL", "true");
        end(INSTALL, "Complete");

        chart("chart: shop, targetNamespace: other");

        eventually(() -> assertThat(environment(job(INSTALL)))
                .containsEntry("TARGET_NAMESPACE", "other")
                .containsEntry("REPEAT_FIRST_INSTALL", "false"));
    }

    @Test
    void aChartDoesNotBlockTheDeletionOfItsNamespace() {
        chart("chart: shop");
        installation();

        api.delete(
                api.find(Namespace.class, ObjectKey.ofCluster("kube-system")).orElseThrow(),
                ObjectApi.Dependents.BACKGROUND);
        api.delete(api.find(HelmChart.class, SHOP).orElseThrow(), ObjectApi.Dependents.BACKGROUND);

        eventually(() -> assertThat(api.find(HelmChart.class, SHOP)).isEmpty());
    }

    @Test
    void aChartWithFailurePolicyAbortReportsItsFailure() {
        chart("chart: shop, failurePolicy: abort");
        assertThat(installation().getSpec().getPodFailurePolicy().getRules()).hasSize(1);
        end(INSTALL, "Failed", "PodFailurePolicy");
        eventually(() -> assertThat(
                        status().path("conditions").path(1).path("status").asString(""))
                .isEqualTo("True"));
    }

    @Test
    void aChartWithFailurePolicyAbortIsRetriedWhileUnavailableAndLeavesFewPods() {
        chart("chart: shop, failurePolicy: abort");
        Job first = installation();
        assertThat(first.getSpec().getBackoffLimit()).isLessThan(10);

        end(INSTALL, "Failed", "BackoffLimitExceeded");

        eventually(() -> assertThat(job(INSTALL).getMetadata().getUid())
                .isNotEqualTo(first.getMetadata().getUid()));
    }

    @Test
    void aFailedJobIsRecreatedUnlessTheChartSetsABackOffLimit() {
        chart("chart: shop");
        String first = installation().getMetadata().getUid();
        end(INSTALL, "Failed");
        eventually(() -> assertThat(job(INSTALL).getMetadata().getUid()).isNotEqualTo(first));

        chart("chart: shop, backOffLimit: 3");
        eventually(() -> assertThat(job(INSTALL).getSpec().getBackoffLimit()).isEqualTo(3));
        end(INSTALL, "Failed");
        eventually(() -> assertThat(
                        status().path("conditions").path(1).path("status").asString(""))
                .isEqualTo("True"));
    }

    @Test
    void aConfigWithoutAChartReportsThatItHasNoEffect() {
        now = now.minusSeconds(60);
        api.create(Serialization.unmarshal(
                "---\n{apiVersion: helm.cattle.io/v1, kind: HelmChartConfig, metadata: {name: missing, namespace: kube-system}}",
                HelmChartConfig.class));
        now = now.plusSeconds(60);
        api.mergePatch(
                HelmChartConfig.class,
                new ObjectKey("kube-system", "missing"),
                "{\"spec\":{\"valuesContent\":\"a: 1\"}}");
        eventually(() ->
                assertThat(events()).anyMatch(event -> event.getMessage().contains("these values have no effect")));
    }

    private List<Event> events() {
        return client.resources(Event.class).inAnyNamespace().list().getItems();
    }

    @Test
    void changedSecretUpdatesTheRelease() {
        HelmChart object = Serialization.unmarshal(
                "---\n{metadata: {name: shop, namespace: kube-system}, spec: {valuesSecrets: [{name: till, keys: [pin]}]}}",
                HelmChart.class);
        Chart chart =
                new Chart(ObjectKey.of(object), Json.of(object), Json.object().path("spec"), "");
        String without = ChartHash.of(chart, api);
        api.create(new SecretBuilder()
                .withNewMetadata()
                .withNamespace("kube-system")
                .withName("till")
                .endMetadata()
                .addToData("pin", "NDI=")
                .build());
        assertThat(ChartHash.of(chart, api)).isNotEqualTo(without);
    }

    @Test
    void aStrictClientReadsTheDefinitions() {
        for (String document : HelmChartController.definitions().split("(?m)^---$")) {
            assertThat(Serialization.unmarshal(document, CustomResourceDefinition.class)
                            .getSpec()
                            .getGroup())
                    .isEqualTo("helm.cattle.io");
            assertThat(document).doesNotContainPattern("\\{.*description: [^'].*,.*}");
        }
    }
}
