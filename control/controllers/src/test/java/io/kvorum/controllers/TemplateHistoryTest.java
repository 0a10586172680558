package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static io.kvorum.controllers.TestCluster.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.ControllerRevisionBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TemplateHistoryTest {
    @AutoClose
    private final TestCluster cluster = new TestCluster();

    private void orphan(String name, long number, Object template) {
        cluster.api.create(new ControllerRevisionBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(name)
                .addToLabels("app", "db")
                .endMetadata()
                .withRevision(number)
                .withData(Map.of("spec", Map.of("template", template)))
                .build());
        eventually(() -> assertThat(cluster.known(ControllerRevision.class).find(key(name)))
                .isPresent());
    }

    @Test
    void aNewSetAdoptsOrphanedRevisionsAndUsesTheNewestWithItsTemplate() {
        PodTemplateSpec template = cluster.template("db", "image:1");
        orphan("db-invalid", 1, Map.of("spec", "text"));
        orphan("db-older", 2, template);
        orphan("db-newer", 3, template);

        StatefulSet set = cluster.api.create(new StatefulSetBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("db")
                .endMetadata()
                .withNewSpec()
                .withReplicas(0)
                .withNewSelector()
                .addToMatchLabels("app", "db")
                .endSelector()
                .withTemplate(template)
                .endSpec()
                .build());

        eventually(() -> assertThat(cluster.api.find(StatefulSet.class, key("db")))
                .map(StatefulSet::getStatus)
                .map(status -> status.getUpdateRevision())
                .contains("db-newer"));
        assertThat(cluster.client
                        .resources(ControllerRevision.class)
                        .inNamespace("default")
                        .list()
                        .getItems())
                .hasSize(3)
                .allMatch(revision -> Owners.isControlledBy(revision, set));
    }

    @Test
    void revisionNameTakenByOtherDataCountsAsACollision() {
        DaemonSet set = cluster.daemonSet("db", "image:1");
        orphan("db-" + PodTemplates.hash(set.getSpec().getTemplate(), null), 1, cluster.template("db", "image:2"));
        cluster.api.create(set);
        eventually(() -> assertThat(cluster.api.find(DaemonSet.class, key("db")))
                .map(DaemonSet::getStatus)
                .map(status -> status.getCollisionCount())
                .contains(1));
        eventually(
                () -> assertThat(cluster.known(ControllerRevision.class).all()).hasSize(2));
    }
}
