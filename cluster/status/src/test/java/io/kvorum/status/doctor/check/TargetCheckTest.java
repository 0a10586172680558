package io.kvorum.status.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.TargetTrial;
import java.util.List;
import org.junit.jupiter.api.Test;

class TargetCheckTest {
    @Test
    void aFailedStepIsAnErrorAndEndlessVersionsAWarning() {
        CheckResult result = judge(
                new TargetTrial("a", "deleting failed", "", List.of()),
                new TargetTrial("b", "", "Deleted files stay.", List.of()));

        assertThat(result.findings())
                .map(Finding::severity)
                .containsExactly(Finding.Severity.ERROR, Finding.Severity.WARNING);
    }

    @Test
    void aNoteFailsNothing() {
        CheckResult result = judge(new TargetTrial("a", "", "", List.of("It has object lock.")));

        assertThat(result.status()).isEqualTo(CheckResult.Status.PASSED);
        assertThat(result.notes()).containsExactly("It has object lock.");
    }

    @Test
    void theCheckDoesNotApplyWithoutATarget() {
        assertThat(judge().status()).isEqualTo(CheckResult.Status.NOT_APPLICABLE);
    }

    private static CheckResult judge(TargetTrial... trials) {
        return TargetCheck.judge("h1", Fact.of(List.of(trials)));
    }
}
