package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static io.kvorum.controllers.TestCluster.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.PodState;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class JobTest {
    @AutoClose
    private final TestCluster cluster = new TestCluster();

    private final ObjectApi api = cluster.api;

    @Test
    void aJobCountsEachPodOnce() {
        api.create(job("work", 6, 2, "ends:1"));
        eventually(() -> {
            Job job = api.find(Job.class, key("work")).orElseThrow();
            assertThat(job.getStatus().getConditions())
                    .filteredOn(condition -> "True".equals(condition.getStatus()))
                    .extracting("type")
                    .contains("SuccessCriteriaMet", "Complete");
            assertThat(job.getStatus().getSucceeded()).isEqualTo(6);
            assertThat(job.getStatus().getCompletionTime()).isNotNull();
        });
        assertThat(cluster.pods())
                .hasSize(6)
                .allMatch(pod -> pod.getMetadata().getFinalizers().isEmpty());
    }

    @Test
    void jobReplacesADeletedPod() {
        api.create(job("work", 1, 1, "image:1"));
        eventually(() -> assertThat(cluster.pods()).hasSize(1).allMatch(PodState::isReady));
        Pod taken = cluster.pods().getFirst();
        api.delete(taken, ObjectApi.Dependents.BACKGROUND);
        eventually(() -> {
            Job job = api.find(Job.class, key("work")).orElseThrow();
            assertThat(job.getStatus().getFailed()).isEqualTo(1);
        });
        eventually(() -> assertThat(api.find(Pod.class, ObjectKey.of(taken))).isEmpty());
    }

    @Test
    void jobThatWaitsForTerminatingPodsRemovesTheirFinalizers() {
        Job job = job("work", 1, 1, "image:1");
        job.getSpec().setPodReplacementPolicy("Failed");
        api.create(job);
        eventually(() -> assertThat(cluster.pods()).hasSize(1).allMatch(PodState::isReady));
        api.delete(api.find(Job.class, key("work")).orElseThrow(), ObjectApi.Dependents.FOREGROUND);
        eventually(() -> assertThat(api.find(Job.class, key("work"))).isEmpty());
        assertThat(cluster.pods()).isEmpty();
    }

    @Test
    void jobThatIsBeingDeletedReportsItsPods() {
        Job job = job("work", 1, 1, "image:1");
        job.getMetadata().setFinalizers(List.of("a.example/b"));
        Job created = api.create(job);
        eventually(() -> assertThat(api.find(Job.class, key("work")))
                .map(Job::getStatus)
                .map(status -> status.getReady())
                .contains(1));
        api.delete(created, ObjectApi.Dependents.BACKGROUND);
        api.deleteNow(cluster.pods().getFirst());
        eventually(() -> assertThat(api.find(Job.class, key("work")))
                .map(Job::getStatus)
                .map(status -> status.getReady())
                .contains(0));
        assertThat(cluster.pods()).noneMatch(PodState::isActive);
    }

    @Test
    void anIndexedJobRunsEachIndex() {
        Job job = job("work", 5, 3, "ends:1");
        job.getSpec().setCompletionMode("Indexed");
        api.create(job);
        eventually(() -> {
            Job done = api.find(Job.class, key("work")).orElseThrow();
            assertThat(done.getStatus().getCompletedIndexes()).isEqualTo("0-4");
            assertThat(done.getStatus().getConditions()).extracting("type").contains("Complete");
        });
        assertThat(cluster.server.writes())
                .filteredOn("POST /api/v1/namespaces/default/pods"::equals)
                .hasSize(5);
    }

    @Test
    void jobFailsAtItsBackoffLimit() {
        Job job = job("work", 1, 1, "fails:1");
        job.getSpec().setBackoffLimit(0);
        api.create(job);
        eventually(() -> {
            Job failed = api.find(Job.class, key("work")).orElseThrow();
            assertThat(failed.getStatus().getConditions())
                    .filteredOn("type", "Failed")
                    .extracting("reason")
                    .containsExactly("BackoffLimitExceeded");
            assertThat(failed.getStatus().getFailed()).isEqualTo(1);
        });
    }

    @Test
    void aSuspendedJobHasNoPodsUntilItResumes() {
        Job job = job("work", 1, 1, "image:1");
        job.getSpec().setSuspend(true);
        api.create(job);
        eventually(() -> assertThat(api.find(Job.class, key("work"))
                        .orElseThrow()
                        .getStatus()
                        .getConditions())
                .extracting("type")
                .contains("Suspended"));
        assertThat(cluster.pods()).isEmpty();
        api.mergePatch(Job.class, key("work"), "{\"spec\":{\"suspend\":false}}");
        eventually(() -> assertThat(cluster.pods()).hasSize(1));
    }

    @Test
    void indexThatFailsTooOftenIsNoLongerRetried() {
        api.create(new JobBuilder(job("broken", 2, 2, "fails:1"))
                .editSpec()
                .withCompletionMode("Indexed")
                .withBackoffLimit(Integer.MAX_VALUE)
                .withBackoffLimitPerIndex(1)
                .endSpec()
                .build());
        eventually(() -> {
            JobStatus status = api.find(Job.class, key("broken")).orElseThrow().getStatus();
            assertThat(status.getConditions())
                    .filteredOn("type", "Failed")
                    .extracting("reason")
                    .containsExactly("FailedIndexes");
            assertThat(status.getFailedIndexes()).isEqualTo("0,1");
            assertThat(status.getFailed()).isEqualTo(4);
        });
        assertThat(cluster.pods()).hasSize(4);
    }

    @Test
    void finishedJobIsDeletedAfterItsTtl() {
        Job job = job("brief", 1, 1, "ends:1");
        job.getSpec().setTtlSecondsAfterFinished(1);
        api.create(job);
        eventually(() ->
                assertThat(cluster.server.writes()).contains("DELETE /apis/batch/v1/namespaces/default/jobs/brief"));
        eventually(() -> assertThat(cluster.pods()).isEmpty());
    }

    @Test
    void cronJobRunsOnceForTheLatestMissedSchedule() {
        String yesterday = Instant.now()
                .minus(1, ChronoUnit.DAYS)
                .truncatedTo(ChronoUnit.SECONDS)
                .toString();
        api.create(new CronJobBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("nightly")
                .endMetadata()
                .withNewSpec()
                .withSchedule("*/5 * * * *")
                .withConcurrencyPolicy("Forbid")
                .withNewJobTemplate()
                .withSpec(job("x", 1, 1, "ends:1").getSpec())
                .endJobTemplate()
                .endSpec()
                .withNewStatus()
                .withLastScheduleTime(yesterday)
                .endStatus()
                .build());
        eventually(() -> {
            List<Job> jobs = cluster.client
                    .batch()
                    .v1()
                    .jobs()
                    .inNamespace("default")
                    .list()
                    .getItems();
            assertThat(jobs).hasSize(1);
            assertThat(jobs.getFirst().getMetadata().getName()).startsWith("nightly-");
            assertThat(jobs.getFirst().getStatus().getSucceeded()).isEqualTo(1);
        });
    }

    private static Job job(String name, int completions, int parallelism, String image) {
        return new JobBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .withCompletions(completions)
                .withParallelism(parallelism)
                .withNewSelector()
                .addToMatchLabels("job", name)
                .endSelector()
                .withNewTemplate()
                .withNewMetadata()
                .addToLabels("job", name)
                .endMetadata()
                .withNewSpec()
                .withRestartPolicy("Never")
                .addNewContainer()
                .withName("main")
                .withImage(image)
                .endContainer()
                .endSpec()
                .endTemplate()
                .endSpec()
                .build();
    }
}
