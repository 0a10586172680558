package io.kvorum.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@KvorumTest(manifests = "classpath:generated")
@Tag("slow")
class WaitTest {
    static KubernetesClient ofClass;
    KubernetesClient client;
    Kvorum kvorum;

    @Test
    void omittedFieldIsZero() {
        Samples.create(client, Samples.workload("Deployment", "web", ""));
        kvorum.await("deployment", "web").field("status.readyReplicas", 1);

        client.apps().deployments().withName("web").scale(0);

        kvorum.await("deployment", "web").field("status.readyReplicas", 0);
        kvorum.await("deployment", "web").field("spec.paused", false);
        kvorum.await("deployment", "web").field(".spec.template.spec.nodeName", "");
    }

    @Test
    void fieldOfAnAbsentParentAndAbsentMapEntryHaveNoValue() {
        Samples.create(client, Samples.pod("web", "nodeSelector: {kubernetes.io/os: linux}"));
        kvorum.await("pod", "web").condition("Ready");
        Wait now = kvorum.await("pod", "web").within(Duration.ZERO);

        now.field("spec.nodeSelector['kubernetes.io/os']", "linux");
        assertThatThrownBy(() -> now.field("spec.nodeSelector.disk", "")).isInstanceOf(AssertionError.class);
        assertThatThrownBy(() -> now.field("status.containerStatuses[0].state.terminated.exitCode", 0))
                .isInstanceOf(AssertionError.class);
    }

    @Test
    void everyKindOfWaitFailsUnlessItsStateIsReached() {
        Samples.create(client, Samples.pod("web", "nodeSelector: {missing: label}"));
        Wait pod = kvorum.await("pod", "web").within(Duration.ZERO);

        assertThat(List.<ThrowingCallable>of(
                        pod::deleted,
                        () -> pod.condition("Ready"),
                        () -> pod.field("status.phase", "Running"),
                        () -> pod.field("spec.automountServiceAccountToken", false),
                        () -> pod.field("spec.hostUsers", false),
                        () -> kvorum.await("pod", "other").within(Duration.ZERO).exists()))
                .allSatisfy(wait -> assertThat(catchThrowable(wait)).isInstanceOf(AssertionError.class));
    }

    @Test
    void objectOfADefaultClientInAnotherNamespaceIsNotDeleted() {
        Samples.create(client, Samples.configMap("own"));
        try (KubernetesClient operator = UserClasses.defaultClient()) {
            Samples.create(operator, Samples.configMap("generated"));

            assertThatThrownBy(() -> kvorum.await("configmap", "generated")
                            .within(Duration.ZERO)
                            .deleted())
                    .hasMessageContaining("default/generated");
        }
    }

    @Test
    void everyKindOfCustomFieldIsAccepted() {
        Samples.create(
                client,
                "apiVersion: example.com/v1\nkind: Note\nmetadata: {name: a}\nspec: {free: {a: [1]}, any: 1, port: 1, sizes: {a: 1.0}, open: {a: 1}, embedded: {apiVersion: v1, kind: A, metadata: {name: '1'}}}");

        for (String path : List.of(
                "metadata.generation",
                "spec.free.a[0]",
                "spec.any",
                "/spec/port",
                "spec.sizes.a",
                "spec.open.a",
                "spec.embedded.metadata.name")) {
            kvorum.await("note", "a").within(Duration.ZERO).field(path, 1);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            deployment | status.readyReplica        | 0       | readyReplica is not among the fields
            deployment | status.readyReplicas       | two     | is a number
            deployment | status                     | 0       | a list or an object
            pod        | spec.containers.image      | nginx   | needs an index
            pod        | spec.containers[*].image   | nginx   | not a field path
            pod        | {.status.phase}            | Running | not a field path
            pod        | status.phase               | running | is one of
            pod        | metadata.labels.a.io/b     | c       | key with a dot
            note       | spec.text                  | a       | text is not among the fields
            """)
    void impossibleFieldIsRejected(String resource, String path, String value, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> kvorum.await(resource, "a").within(Duration.ZERO).field(path, value))
                .withMessageContaining(message);
    }

    @Test
    void impossibleNameAndConditionAreRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> kvorum.await("pod", "").exists());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> kvorum.await("pod", "a").condition("Ready=True"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> kvorum.await("configmap", "a").condition("Ready"));
    }

    @Test
    void failureNamesTheNamespacesThatHaveTheObject() {
        Samples.create(ofClass, Samples.configMap("elsewhere"));

        assertThatThrownBy(() -> kvorum.await("configmap", "elsewhere")
                        .within(Duration.ZERO)
                        .exists())
                .hasMessageContaining(ofClass.getNamespace() + "/elsewhere");
    }
}
