package io.kvorum.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.javaoperatorsdk.operator.junit.HasKubernetesClient;
import io.kubernetes.client.openapi.ApiClient;
import io.kubernetes.client.openapi.apis.CoreV1Api;
import io.kubernetes.client.util.Config;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** Test classes as users write them. Only {@link IsolationTest} runs them, and some are meant to fail. */
final class UserClasses {
    private UserClasses() {}

    static KubernetesClient defaultClient() {
        return new KubernetesClientBuilder().build();
    }

    static KubernetesClient foreignClient() {
        var config = io.fabric8.kubernetes.client.Config.empty();
        config.setMasterUrl(Objects.requireNonNull(System.getenv("USERS_CLUSTER")));
        return new KubernetesClientBuilder().withConfig(config).build();
    }

    static ApiClient officialDefault() throws IOException {
        return Config.defaultClient();
    }

    static void assertReaches(KubernetesClient client, Kvorum kvorum, String name) {
        Samples.create(client, Samples.configMap(name));
        kvorum.await("configmap", "default/" + name).within(Duration.ZERO).exists();
    }

    /** Like the Java Operator SDK's extension, it cleans up even after a failure. */
    record Operator(KubernetesClient getKubernetesClient) implements HasKubernetesClient, AfterAllCallback {
        @Override
        public void afterAll(ExtensionContext context) {
            getKubernetesClient.namespaces().withName("of-operator").delete();
        }
    }

    @EnabledIfEnvironmentVariable(named = "USERS_CLUSTER", matches = ".+")
    static class Plain {
        @Test
        void test() {
            assertThat(defaultClient().nodes().withName("node-1").get()).isNotNull();
        }
    }

    static class WantsUsersCluster {
        @Test
        void test() {
            assertThat(defaultClient().getMasterUrl()).hasToString(System.getenv("USERS_CLUSTER") + "/");
        }
    }

    @KvorumTest
    static class StaticExtension {
        @RegisterExtension
        static Operator operator = new Operator(defaultClient());

        @Test
        void test(Kvorum kvorum) {
            assertReaches(operator.getKubernetesClient(), kvorum, "same-name");
        }
    }

    @Tag("filtered")
    static class Filtered extends StaticExtension {}

    @KvorumTest(cluster = KvorumTest.Cluster.PER_CLASS)
    static class StaticOnOwnCluster {
        @RegisterExtension
        static Operator operator = new Operator(defaultClient());

        @Test
        void test(Kvorum kvorum) {
            assertReaches(operator.getKubernetesClient(), kvorum, "same-name");
        }
    }

    @KvorumTest
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    static class OneInstance {
        @RegisterExtension
        Operator operator = new Operator(defaultClient());

        Kvorum injected;
        Kvorum assigned;

        @BeforeAll
        void beforeAll(Kvorum ofClass) {
            assigned = ofClass;
            assertReaches(operator.getKubernetesClient(), injected, "same-name");
        }

        @RepeatedTest(2)
        void test(Kvorum kvorum) {
            assertThat(kvorum).isSameAs(injected).isNotSameAs(assigned);
        }
    }

    @KvorumTest(cluster = KvorumTest.Cluster.PER_TEST)
    static class PerTest {
        @RegisterExtension
        Operator operator = new Operator(defaultClient());

        @RepeatedTest(2)
        void test(Kvorum kvorum) {
            assertReaches(operator.getKubernetesClient(), kvorum, "same-name");
        }

        @AfterAll
        static void afterAll() {
            assertThat(defaultClient().namespaces().withName("of-operator").delete())
                    .isEmpty();
            assertThatThrownBy(() -> defaultClient().pods().list()).hasMessageContaining("PER_TEST");
        }
    }

    @KvorumTest(manifests = "classpath:/generated/")
    static class DeletesManifests {
        @Test
        void test(KubernetesClient client) {
            Samples.create(client, "apiVersion: example.com/v1\nkind: Note\nmetadata: {name: a}");
            Samples.create(
                    defaultClient(),
                    "apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {clusterIP: 10.43.0.77, ports: [{port: 80}]}");
            assertThat(client.apiextensions().v1().customResourceDefinitions().delete())
                    .hasSize(1);
        }
    }

    static class DeletesManifestsAgain extends DeletesManifests {}

    @KvorumTest
    static class ClosesDuringRollouts {
        @Test
        void test(KubernetesClient client, Kvorum kvorum) {
            Samples.create(
                    client,
                    Samples.workload(
                            "StatefulSet",
                            "db",
                            "volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]"));
            kvorum.await("pod", "db-0").condition("Ready");
            client.persistentVolumeClaims().delete();
            client.pods().delete();
            Samples.create(client, Samples.workload("Deployment", "web", "replicas: 20"));
            assertThat(kvorum.pods("app=web").ready(true)).isNotEmpty();
        }
    }

    static class Application {
        @Bean
        KubernetesClient client() {
            return defaultClient();
        }
    }

    @SpringJUnitConfig(Application.class)
    static class PlainSpring {
        static final Set<KubernetesClient> CLIENTS = new HashSet<>();

        @Test
        void test(@Autowired KubernetesClient client) {
            assertThat(CLIENTS.add(client)).isTrue();
        }
    }

    @SpringJUnitConfig(Application.class)
    @KvorumTest
    static class SpringFirst {
        @Test
        void test(@Autowired KubernetesClient client, Kvorum kvorum) {
            assertThat(PlainSpring.CLIENTS).containsExactly(client);
            assertReaches(client, kvorum, "first");
        }
    }

    @KvorumTest
    @SpringJUnitConfig(Application.class)
    static class KvorumFirst {
        @Autowired
        KubernetesClient client;

        @Test
        void test(Kvorum kvorum) {
            assertThat(client.configMaps().withName("first").get()).isNotNull();
            assertReaches(client, kvorum, "second");
        }
    }

    @KvorumTest(cluster = KvorumTest.Cluster.PER_CLASS)
    @SpringJUnitConfig(Application.class)
    static class SpringOnOwnCluster {
        @Test
        void test(@Autowired KubernetesClient client, Kvorum kvorum) {
            assertReaches(client, kvorum, "first");
        }
    }

    @KvorumTest
    static class ForeignField {
        KubernetesClient client = foreignClient();

        @Test
        void test(Kvorum kvorum) {
            assertThat(client.getMasterUrl().getPort())
                    .isNotEqualTo(kvorum.url().getPort());
        }
    }

    @KvorumTest
    static class ForeignExtension extends Plain {
        @RegisterExtension
        static Operator operator = new Operator(foreignClient());
    }

    static class ForeignApplication {
        @Bean
        KubernetesClient client() {
            return foreignClient();
        }

        @Bean
        Object operator(KubernetesClient client) {
            return client.pods().list();
        }
    }

    @KvorumTest
    @SpringJUnitConfig(ForeignApplication.class)
    static class ForeignBean extends Plain {}

    static class IdleForeignApplication {
        @Bean
        KubernetesClient client() {
            return foreignClient();
        }
    }

    @SpringJUnitConfig(IdleForeignApplication.class)
    static class PlainForeignBean extends Plain {}

    @KvorumTest
    static class SharesForeignBean extends PlainForeignBean {}

    @KvorumTest(cluster = KvorumTest.Cluster.PER_TEST)
    static class StaticPerTest extends Plain {
        @RegisterExtension
        static Operator operator = new Operator(defaultClient());
    }

    @KvorumTest
    static class OfficialDefault {
        @Test
        void test() throws Exception {
            Callable<ApiClient> factory = UserClasses::officialDefault;
            assertThat(new CoreV1Api(factory.call()).listNode().execute().getItems())
                    .hasSize(1);
        }
    }

    /** Keeps a client for the user's cluster where no check of fields finds it. */
    @KvorumTest
    static class HiddenClient {
        @Test
        void test() {
            try (KubernetesClient client = new KubernetesClientBuilder()
                    .withConfig(new ConfigBuilder()
                            .withMasterUrl(System.getenv("USERS_CLUSTER"))
                            .build())
                    .build()) {
                client.pods().list();
            }
        }
    }

    /** Has the reserved kubeconfig, but no Kvorum test in its JVM. */
    static class PlainFork {
        @Test
        void test() {
            assertThat(Path.of(System.getenv("KUBECONFIG"))).content().contains("server: http://127.0.0.1:");
        }
    }

    @KvorumTest
    static class UnmatchedFault {
        @Test
        void test(Kvorum kvorum) {
            assertThat(kvorum.requests("create", "secrets").conflict().count()).isZero();
        }
    }

    @KvorumTest
    static class Parallel {
        @RepeatedTest(3)
        void test(Kvorum kvorum) {
            assertReaches(defaultClient(), kvorum, kvorum.namespace());
        }
    }

    static class Enclosing extends Plain {
        @Nested
        @KvorumTest(cluster = KvorumTest.Cluster.PER_CLASS)
        class Inner {
            @Test
            void test(Kvorum kvorum) {
                assertReaches(defaultClient(), kvorum, "same-name");
            }
        }
    }

    @Disabled("its cluster is prepared, and must not stay the default")
    static class Skipped extends StaticOnOwnCluster {}

    @KvorumTest(manifests = "classpath:missing")
    static class MissingManifests extends Plain {}
}
