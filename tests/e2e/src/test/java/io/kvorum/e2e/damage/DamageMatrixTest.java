package io.kvorum.e2e.damage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Lab;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Damages every file that a server or agent has written, in each way of {@link Damage}. The node must start with all data, or refuse
 * with the file's name and a remedy and change nothing. {@link Selection} has the system properties that select cases.
 */
@Tag("damage")
@Timeout(value = 24, unit = TimeUnit.HOURS)
@Execution(ExecutionMode.CONCURRENT)
class DamageMatrixTest {
    private static volatile boolean hasMatchingSetup;
    private static volatile boolean hasSetupWithoutCases;

    @AfterAll
    static void rejectFiltersThatMatchNowhere() {
        if (hasSetupWithoutCases) {
            assertThat(hasMatchingSetup)
                    .as("damage.file and damage.kind select a case in some set-up")
                    .isTrue();
        }
    }

    @Nested
    class Sqlite {
        @RegisterExtension
        final Lab lab = Setup.SQLITE.lab("dmgs", "10.164.0");

        @Test
        void startsWithAllDataOrRefuses() throws IOException {
            verify(lab, Setup.SQLITE);
        }
    }

    @Nested
    class OneEtcdMember {
        @RegisterExtension
        final Lab lab = Setup.ETCD.lab("dmge", "10.165.0");

        @Test
        void startsWithAllDataOrRefuses() throws IOException {
            verify(lab, Setup.ETCD);
        }
    }

    @Nested
    class OneOfThreeMembers {
        @RegisterExtension
        final Lab lab = Setup.THREE.lab("dmgt", "10.166.0");

        @Test
        void startsWithAllDataOrRefuses() throws IOException {
            verify(lab, Setup.THREE);
        }
    }

    @Nested
    class Agent {
        @RegisterExtension
        final Lab lab = Setup.AGENT.lab("dmga", "10.167.0");

        @Test
        void startsWithAllDataOrRefuses() throws IOException {
            verify(lab, Setup.AGENT);
        }
    }

    private static void verify(Lab lab, Setup setup) throws IOException {
        Selection selection = Selection.fromSystemProperties();
        assumeTrue(selection.includes(setup), "damage.setup does not select this set-up");
        var matrix = new Matrix(lab, setup, selection, new Report(setup.name()));
        if (matrix.prepare()) {
            hasMatchingSetup = true;
            matrix.verify();
        } else {
            hasSetupWithoutCases = true;
        }
    }
}
