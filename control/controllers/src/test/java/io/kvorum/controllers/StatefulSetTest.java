package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static io.kvorum.controllers.TestCluster.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.ControllerRevisionBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.PodState;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class StatefulSetTest {
    private static final String REVISION = "controller-revision-hash";

    @AutoClose
    private final TestCluster cluster = new TestCluster();

    private final ObjectApi api = cluster.api;

    @Test
    void aPodThatKeepsFailingIsReplacedWithABackoff() {
        long startNanos = System.nanoTime();
        api.create(set(1).edit()
                .editSpec()
                .withTemplate(cluster.template("db", "fails:1"))
                .endSpec()
                .build());

        Set<String> uids = new HashSet<>();
        eventually(() -> {
            cluster.pods().forEach(pod -> uids.add(pod.getMetadata().getUid()));
            assertThat(uids).hasSizeGreaterThanOrEqualTo(4);
        });
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(Duration.ofSeconds(3));
    }

    @Test
    void statefulSetScalesUpInOrderKeepsClaimsAndUpdatesInReverseOrder() {
        api.create(new StatefulSetBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("db")
                .endMetadata()
                .withNewSpec()
                .withServiceName("db")
                .withReplicas(3)
                .withNewSelector()
                .addToMatchLabels("app", "db")
                .endSelector()
                .withTemplate(cluster.template("db", "image:1"))
                .addNewVolumeClaimTemplate()
                .withNewMetadata()
                .withName("data")
                .endMetadata()
                .withNewSpec()
                .withAccessModes("ReadWriteOnce")
                .endSpec()
                .endVolumeClaimTemplate()
                .endSpec()
                .build());
        eventually(() -> {
            StatefulSet set = api.find(StatefulSet.class, key("db")).orElseThrow();
            assertThat(set.getStatus().getReadyReplicas()).isEqualTo(3);
            assertThat(set.getStatus().getCurrentRevision())
                    .isEqualTo(set.getStatus().getUpdateRevision());
        });
        assertThat(api.find(PersistentVolumeClaim.class, key("data-db-2"))).isPresent();
        assertThat(createdPods()).containsExactly("db-0", "db-1", "db-2");
        api.change(
                StatefulSet.class,
                key("db"),
                set -> new StatefulSetBuilder(set)
                        .editSpec()
                        .withTemplate(cluster.template("db", "image:2"))
                        .endSpec()
                        .build());
        eventually(() -> {
            StatefulSet set = api.find(StatefulSet.class, key("db")).orElseThrow();
            assertThat(set.getStatus().getUpdatedReplicas()).isEqualTo(3);
            assertThat(set.getStatus().getReadyReplicas()).isEqualTo(3);
            assertThat(cluster.pods())
                    .extracting(pod -> pod.getSpec().getContainers().getFirst().getImage())
                    .containsOnly("image:2");
        });
        api.mergePatch(StatefulSet.class, key("db"), "{\"spec\":{\"replicas\":1}}");
        eventually(() -> assertThat(cluster.pods())
                .extracting(pod -> pod.getMetadata().getName())
                .containsExactly("db-0"));
        assertThat(cluster.server.count("persistentvolumeclaims")).isEqualTo(3);
    }

    @Test
    void setThatIsBeingDeletedReportsItsPodsAndCreatesNone() {
        StatefulSet set = set(1);
        set.getMetadata().setFinalizers(List.of("a.example/b"));
        StatefulSet created = api.create(set);
        awaitRollout(1);
        api.delete(created, ObjectApi.Dependents.BACKGROUND);
        eventually(() -> assertThat(cluster.known(StatefulSet.class).find(ObjectKey.of(created)))
                .map(known -> known.getMetadata().getDeletionTimestamp())
                .isPresent());
        api.deleteNow(cluster.pods().getFirst());
        eventually(() -> assertThat(status().getReplicas()).isZero());
        assertThat(cluster.pods()).isEmpty();
    }

    private List<String> createdPods() {
        return cluster.pods().stream()
                .filter(PodState::isReady)
                .map(Pod::getMetadata)
                .map(metadata -> metadata.getName())
                .sorted()
                .toList();
    }

    @Test
    void podRevisionMatchesTheStatefulSetStatus() {
        api.create(set(2));
        awaitRollout(2);

        assertThat(cluster.pods()).extracting(StatefulSetTest::revision).containsOnly(status().getUpdateRevision());
    }

    @Test
    void aTemplateThatK3sRecordedIsNotRolledOutAgain() {
        StatefulSet set = api.create(set(0));
        eventually(() -> assertThat(revisions()).hasSize(1));
        ControllerRevision ours = revisions().getFirst();
        api.create(new ControllerRevisionBuilder(ours)
                .withNewMetadata()
                .withNamespace("default")
                .withName("db-67bb74dc")
                .withLabels(Map.of("app", "db", "controller.kubernetes.io/hash", "67bb74dc"))
                .withOwnerReferences(Owners.controllerReference(set))
                .endMetadata()
                .withRevision(7L)
                .build());
        api.delete(ours, ObjectApi.Dependents.BACKGROUND);

        scale(2);
        awaitRollout(2);

        assertThat(cluster.pods()).extracting(StatefulSetTest::revision).containsOnly("db-67bb74dc");
        assertThat(revisions()).hasSize(1);
    }

    @Test
    void updateRespectsThePartitionAndTheStartOrdinal() {
        api.create(change(
                set(3),
                spec -> spec.editSpec()
                        .withNewOrdinals(5)
                        .editOrNewUpdateStrategy()
                        .withType("RollingUpdate")
                        .withNewRollingUpdate()
                        .withPartition(2)
                        .endRollingUpdate()
                        .endUpdateStrategy()
                        .endSpec()));
        awaitRollout(3);

        update("image:2", "two");

        eventually(() -> {
            assertThat(images()).containsExactly("db-5 image:1", "db-6 image:1", "db-7 image:2");
            assertThat(status().getUpdatedReplicas()).isEqualTo(1);
        });
        api.delete(pod("db-5"), ObjectApi.Dependents.BACKGROUND); // it is recreated unchanged
        eventually(() -> {
            assertThat(images()).containsExactly("db-5 image:1", "db-6 image:1", "db-7 image:2");
            assertThat(status().getReadyReplicas()).isEqualTo(3);
        });
    }

    @Test
    void parallelUpdateProceedsFromTheLastPodDespiteAnUnavailableOne() {
        api.create(change(
                set(3),
                spec -> spec.editSpec().withPodManagementPolicy("Parallel").endSpec()));
        awaitRollout(3);
        api.changeStatus(
                Pod.class,
                key("db-0"),
                pod -> new PodBuilder(pod)
                        .editStatus()
                        .editFirstCondition()
                        .withStatus("False")
                        .endCondition()
                        .endStatus()
                        .build());
        eventually(() -> assertThat(status().getReadyReplicas()).isEqualTo(2));

        update("image:2", "two");

        eventually(() -> assertThat(images()).containsExactly("db-0 image:2", "db-1 image:2", "db-2 image:2"));
        assertThat(cluster.server.writes().stream()
                        .filter(write -> write.startsWith("DELETE ") && write.contains("/pods/db-"))
                        .distinct()
                        .map(write -> write.substring(write.length() - 1)))
                .containsExactly("2", "1", "0");
    }

    @Test
    void updateContinuesAfterAPodDeletionWasRejected() {
        api.create(set(1));
        awaitRollout(1);
        cluster.server.rejectOnce("DELETE /api/v1/namespaces/default/pods/db-0");

        update("image:2", "two");

        eventually(() -> assertThat(images()).containsExactly("db-0 image:2"));
    }

    @Test
    void podIsAvailableAfterMinReadySeconds() {
        api.create(change(set(2), spec -> spec.editSpec().withMinReadySeconds(2).endSpec()));

        eventually(() -> assertThat(status().getAvailableReplicas()).isEqualTo(2));

        Instant first = PodState.readySince(pod("db-0")).orElseThrow();
        assertThat(PodState.readySince(pod("db-1")).orElseThrow()).isAfterOrEqualTo(first.plusSeconds(2));
    }

    @Test
    void revisionsRecordTheChangeCause() {
        api.create(set(1));
        awaitRollout(1);

        update("image:2", "a safer version");

        eventually(() -> assertThat(revisions())
                .anyMatch(revision -> OptionalFields.or(revision.getMetadata().getAnnotations())
                        .containsValue("a safer version")));
    }

    private void update(String image, String cause) {
        api.change(
                StatefulSet.class,
                key("db"),
                live -> change(
                        live,
                        set -> set.editMetadata()
                                .addToAnnotations("kubernetes.io/change-cause", cause)
                                .endMetadata()
                                .editSpec()
                                .withTemplate(cluster.template("db", image))
                                .endSpec()));
    }

    private void scale(int replicas) {
        api.mergePatch(StatefulSet.class, key("db"), "{\"spec\":{\"replicas\":" + replicas + "}}");
    }

    private void awaitRollout(int replicas) {
        eventually(() -> {
            assertThat(status().getReadyReplicas()).isEqualTo(replicas);
            assertThat(status().getCurrentRevision()).isEqualTo(status().getUpdateRevision());
        });
    }

    private StatefulSetStatus status() {
        return api.find(StatefulSet.class, key("db")).orElseThrow().getStatus();
    }

    private List<ControllerRevision> revisions() {
        return cluster.client
                .apps()
                .controllerRevisions()
                .inNamespace("default")
                .list()
                .getItems();
    }

    private Pod pod(String name) {
        return api.find(Pod.class, key(name)).orElseThrow();
    }

    private List<String> images() {
        return cluster.pods().stream()
                .map(pod -> pod.getMetadata().getName() + " "
                        + pod.getSpec().getContainers().getFirst().getImage())
                .toList();
    }

    private static String revision(Pod pod) {
        return pod.getMetadata().getLabels().get(REVISION);
    }

    private static StatefulSet change(StatefulSet set, UnaryOperator<StatefulSetBuilder> change) {
        return change.apply(new StatefulSetBuilder(set)).build();
    }

    private StatefulSet set(int replicas) {
        return new StatefulSetBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("db")
                .endMetadata()
                .withNewSpec()
                .withServiceName("db")
                .withReplicas(replicas)
                .withNewSelector()
                .addToMatchLabels("app", "db")
                .endSelector()
                .withTemplate(cluster.template("db", "image:1"))
                .endSpec()
                .build();
    }

    @Test
    void theLargestIntIsAnOrdinal() {
        api.create(set(1).edit()
                .editSpec()
                .withNewOrdinals(Integer.MAX_VALUE)
                .endSpec()
                .build());
        awaitRollout(1);

        assertThat(createdPods()).containsExactly("db-2147483647");
    }
}
