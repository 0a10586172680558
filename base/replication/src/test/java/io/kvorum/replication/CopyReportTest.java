package io.kvorum.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CopyReportTest {
    @Test
    void aLongProblemKeepsItsOperationAndItsCause() {
        String problem =
                CopyReport.printable("mount failed: " + "/directory".repeat(100) + ": No space left on device");

        assertThat(problem).hasSize(300).startsWith("mount failed").endsWith("No space left on device");
        assertThat(CopyReport.printable(problem)).isEqualTo(problem);
    }
}
