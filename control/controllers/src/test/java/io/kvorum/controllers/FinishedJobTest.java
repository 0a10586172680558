package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.kvorum.client.ObjectKey;
import java.time.InstantSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class FinishedJobTest {
    @AutoClose
    private final TestCluster cluster = new TestCluster();

    private void finish(String name, String time) {
        cluster.api.create(new JobBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace("default")
                .endMetadata()
                .withNewSpec()
                .withSuspend(true)
                .withTtlSecondsAfterFinished(3600)
                .withNewTemplate()
                .withNewSpec()
                .endSpec()
                .endTemplate()
                .endSpec()
                .build());
        cluster.api.changeStatus(
                Job.class,
                new ObjectKey("default", name),
                job -> new JobBuilder(job)
                        .withNewStatus()
                        .addNewCondition()
                        .withType("Complete")
                        .withStatus("True")
                        .withLastTransitionTime(time)
                        .endCondition()
                        .endStatus()
                        .build());
    }

    @Test
    void finishedJobIsDeletedOnlyAfterItsTtl() {
        finish("new", OptionalFields.now(InstantSource.system()));
        finish("old", "2026-01-01T00:00:00Z");

        eventually(() -> assertThat(cluster.api.find(Job.class, new ObjectKey("default", "old")))
                .isEmpty());
        assertThat(cluster.api.find(Job.class, new ObjectKey("default", "new"))).isPresent();
    }
}
