package io.kvorum.controllers.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.kvorum.client.objects.DisruptionTarget;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JobOutcomeTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    @Test
    void anExitCodeCanFailTheWholeJob() {
        Job job = new JobBuilder(job(3))
                .editSpec()
                .withNewPodFailurePolicy()
                .addNewRule()
                .withAction("FailJob")
                .withNewOnExitCodes()
                .withOperator("In")
                .withValues(42)
                .endOnExitCodes()
                .endRule()
                .endPodFailurePolicy()
                .endSpec()
                .build();
        assertThat(outcome(job, failed(0, 1))).isEmpty();
        assertThat(outcome(job, failed(0, 42)))
                .hasValue(new JobOutcome(
                        false,
                        "PodFailurePolicy",
                        "Container main for pod default/p-0 failed with exit code 42 matching FailJob rule at"
                                + " index 0"));
    }

    @Test
    void failurePolicyCanIgnoreADisruptedPod() {
        Job job = new JobBuilder(job(1))
                .editSpec()
                .withNewPodFailurePolicy()
                .addNewRule()
                .withAction("Ignore")
                .addNewOnPodCondition()
                .withType("DisruptionTarget")
                .endOnPodCondition()
                .endRule()
                .endPodFailurePolicy()
                .endSpec()
                .build();
        Pod evicted = new DisruptionTarget("DeletionByTaintManager", "").marked(failed(0, 137), NOW);
        assertThat(tally(job, evicted).allFailed()).isZero();
        assertThat(tally(job, failed(0, 137)).allFailed()).isEqualTo(1);
    }

    @Test
    void maxFailedIndexesFailsAJobEarly() {
        Job job = new JobBuilder(job(5))
                .editSpec()
                .withBackoffLimitPerIndex(0)
                .withMaxFailedIndexes(1)
                .endSpec()
                .build();
        assertThat(outcome(job, failed(0, 1))).isEmpty();
        assertThat(outcome(job, failed(0, 1), failed(1, 1)))
                .map(JobOutcome::reason)
                .hasValue("MaxFailedIndexesExceeded");
    }

    @Test
    void podDeletedByTheControllerIsNotAFailureOfItsIndex() {
        Job job = new JobBuilder(job(5))
                .editSpec()
                .withBackoffLimitPerIndex(0)
                .endSpec()
                .build();
        Pod givenUp = new PodBuilder(failed(0, 143))
                .editMetadata()
                .withFinalizers()
                .withDeletionTimestamp("2026-01-01T00:00:00Z")
                .endMetadata()
                .build();
        assertThat(IndexFailures.of(job, List.of(givenUp)).exhausted()).isEmpty();
        assertThat(IndexFailures.of(job, List.of(failed(0, 143))).exhausted()).containsExactly(0);
    }

    @Test
    void successPolicyCompletesAJobWhenItsIndexesSucceed() {
        Job job = new JobBuilder(job(5))
                .editSpec()
                .withNewSuccessPolicy()
                .addNewRule(1, "0,2-3")
                .endSuccessPolicy()
                .endSpec()
                .build();
        assertThat(outcome(job, succeeded(1))).isEmpty();
        assertThat(outcome(job, succeeded(1), succeeded(2)))
                .hasValue(new JobOutcome(true, "SuccessPolicy", "Matched rules at index 0"));
    }

    private static Optional<JobOutcome> outcome(Job job, Pod... pods) {
        return JobOutcome.of(new JobOutcome.Evidence(job, Jobs.status(job), tally(job, pods), List.of(pods), NOW));
    }

    private static PodCounts tally(Job job, Pod... pods) {
        return PodCounts.of(job).noting(job, List.of(pods), IndexFailures.of(job, List.of(pods)));
    }

    private static Job job(int completions) {
        return new JobBuilder()
                .withNewSpec()
                .withCompletionMode("Indexed")
                .withCompletions(completions)
                .withNewTemplate()
                .withNewSpec()
                .withRestartPolicy("Never")
                .endSpec()
                .endTemplate()
                .endSpec()
                .build();
    }

    private static Pod succeeded(int index) {
        return ended(index, "Succeeded", 0);
    }

    private static Pod failed(int index, int exitCode) {
        return ended(index, "Failed", exitCode);
    }

    private static Pod ended(int index, String phase, int exitCode) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("p-" + index)
                .withUid("uid-" + index)
                .withFinalizers(Jobs.FINALIZER)
                .addToAnnotations(Jobs.INDEX, Integer.toString(index))
                .endMetadata()
                .withNewStatus()
                .withPhase(phase)
                .addNewContainerStatus()
                .withName("main")
                .withNewState()
                .withNewTerminated()
                .withExitCode(exitCode)
                .endTerminated()
                .endState()
                .endContainerStatus()
                .endStatus()
                .build();
    }
}
