package io.kvorum.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kubernetes.client.openapi.ApiClient;
import io.kubernetes.client.openapi.apis.CoreV1Api;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@KvorumTest(nodes = 3)
class InjectionTest {
    private static final Set<String> NAMESPACES = ConcurrentHashMap.newKeySet();
    static Kvorum ofClass;

    @Kubeconfig
    static String classKubeconfig;

    KubernetesClient field;
    private final KubernetesClient ofConstructor;

    InjectionTest(KubernetesClient client) {
        ofConstructor = client;
    }

    @RepeatedTest(6)
    @Execution(ExecutionMode.CONCURRENT)
    void parallelTestsShareTheClusterButNotTheNamespace(KubernetesClient client, Kvorum kvorum) {
        Samples.create(client, Samples.configMap("same-name"));

        assertThat(NAMESPACES.add(client.getNamespace())).isTrue();
        assertThat(client.getNamespace()).isEqualTo(kvorum.namespace()).isNotEqualTo(ofClass.namespace());
        assertThat(kvorum.url()).isEqualTo(ofClass.url());
    }

    @Test
    void fieldsAndConstructorsGetTheClientOfTheTest(KubernetesClient client) {
        assertThat(field).isSameAs(client).isSameAs(ofConstructor);
        assertThat(classKubeconfig).contains("namespace: " + ofClass.namespace());
    }

    @Test
    void officialClientIsInjected(ApiClient client) throws Exception {
        assertThat(new CoreV1Api(client).listNode().execute().getItems())
                .extracting(node -> node.getMetadata().getName())
                .containsExactly("node-1", "node-2", "node-3");
    }

    @Test
    void kubeconfigFileNamesTheNamespaceOfTheTest(@Kubeconfig Path file, Kvorum kvorum) {
        assertThat(file).content().contains("namespace: " + kvorum.namespace(), "server: " + kvorum.url());
    }

    @Test
    void clientWithTheDefaultConfigurationUsesTheCluster() {
        try (KubernetesClient client = new KubernetesClientBuilder().build()) {
            assertThat(client.getMasterUrl().getPort()).isEqualTo(ofClass.url().getPort());
        }
    }

    @Test
    void sharedClusterRejectsChangesThatAffectOtherTests(Kvorum kvorum) {
        assertThatIllegalStateException()
                .isThrownBy(() -> kvorum.advanceClock(Duration.ofHours(1)))
                .withMessageContaining("PER_TEST");
        assertThatIllegalStateException().isThrownBy(kvorum::expireHistory).withMessageContaining("PER_TEST");
    }

    @Test
    void closingANamespaceDeletesItsObjectsAndRevokesItsToken(Kvorum kvorum) {
        Kvorum view = kvorum.newNamespace();
        Path file = view.kubeconfig();
        try (KubernetesClient client = Samples.client(view)) {
            Samples.create(
                    client, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: held, finalizers: [example.com/hold]}");
            Samples.create(client, "apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {ports: [{port: 80}]}");
            String address = client.services().withName("web").get().getSpec().getClusterIP();
            kvorum.await("ipaddress", address).exists();

            view.close();

            kvorum.await("namespace", view.namespace()).within(Duration.ZERO).deleted();
            kvorum.await("configmap", view.namespace() + "/held")
                    .within(Duration.ZERO)
                    .deleted();
            kvorum.await("ipaddress", address).deleted();
            assertThat(file).doesNotExist();
            assertThatThrownBy(() -> client.pods().list())
                    .isInstanceOfSatisfying(
                            KubernetesClientException.class,
                            e -> assertThat(e.getCode()).isEqualTo(401));
        }
    }

    @Nested
    class InNestedClass {
        @Test
        void enclosingAnnotationApplies(Kvorum kvorum) {
            assertThat(kvorum.url()).isEqualTo(ofClass.url());
            assertThat(field.getNamespace()).isEqualTo(kvorum.namespace());
        }
    }
}
