package io.kvorum.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which commands {@code ./dev test} derives from the table and from its options. */
@Tag("slow")
final class TestSelectionScriptTest extends ScriptFixture {
    @BeforeEach
    void createTree() throws IOException {
        copyLongSuites();
        write("tests/check/suites", """
                suite faults
                  covers :low
                  test links - :low link/*Test,!SlowLinkTest -Dlinks=2
                  test disks - :low DiskTest#full* -Dfile=CASES
                  test guest - tests/guest --only=CASES
                  sample 1 disks -Dfile=log
                  release 1 links
                  release 1 disks -Dsize=9 SEED
                  release 1 guest reboots SEED
                  release 1 guest selinux
                """);
        write("pom.xml", "<module>low</module>\n");
        write("low/pom.xml", "<artifactId>low</artifactId>\n");
        for (String name : List.of("link/CutTest", "link/LossTest", "link/SlowLinkTest", "DiskTest", "DiskBenchmark")) {
            write("low/src/test/java/" + name + ".java", "");
        }
        write("low/src/test/java/OuterTest.java", "@" + "Nested");
        write(".gitignore", "runs\n.cache\n");
        program("tests/check/run-test", "shift; IFS='|'; echo \"$*\" >>runs");
        commit();
    }

    private List<String> commands(String arguments) throws IOException {
        run("rm -f runs; tests/check/run-suites " + arguments).expectSuccess();
        return Files.readAllLines(root.resolve("runs"));
    }

    @Test
    void theSeedReachesEveryClassAndTheScriptsThatTakeOne() throws IOException {
        assertThat(commands("faults --seed 5"))
                .containsExactly(
                        ":low|link/CutTest,link/LossTest|-Dlinks=2|-Dtest.seed=5",
                        ":low|DiskTest#full*|-Dsize=9|-Dtest.seed=5",
                        "tests/guest|reboots|--seed=5",
                        "tests/guest|selinux");
    }

    @Test
    void onlySelectsATestByItsNameOrItsArgumentAndRecordsIt() throws IOException {
        assertThat(commands("faults --only 'links|selinux'"))
                .containsExactly(":low|link/CutTest,link/LossTest|-Dlinks=2", "tests/guest|selinux");
        assertThat(root.resolve("tests/check/results")).content().contains("links\tpassed", "guest selinux\tpassed");
    }

    @Test
    void onlySelectsClassesMethodsAndCasesWithoutRecordingThem() throws IOException {
        assertThat(commands("faults --only Loss")).containsExactly(":low|link/LossTest|-Dlinks=2");
        assertThat(commands("faults --only 'Cut#one*'")).containsExactly(":low|link/CutTest#one*|-Dlinks=2");
        assertThat(commands("faults --tier sample --only 'disks/a b/&'"))
                .containsExactly(":low|DiskTest#full*|-Dfile=a b/&");
        assertThat(root.resolve("tests/check/results")).doesNotExist();
    }

    @Test
    void theCallersOptionsReplaceThoseOfTheTier() throws IOException {
        assertThat(commands("faults --only disks --seed 5 -- '-Dname=a b'"))
                .containsExactly(":low|DiskTest#full*|-Dtest.seed=5|-Dname=a b");
        assertThat(commands("faults --only guest --seed 5 -- install")).containsExactly("tests/guest|--seed=5|install");
    }

    @Test
    void aModuleRunsItsTestsAndAnotherClassOnlyByItsName() throws IOException {
        assertThat(commands(":low"))
                .containsExactly(":low|DiskTest,OuterTest*,link/CutTest,link/LossTest,link/SlowLinkTest");
        assertThat(commands(":low --only Disk")).containsExactly(":low|DiskTest");
        assertThat(commands(":low --only DiskBenchmark")).containsExactly(":low|DiskBenchmark");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "faults --only nothing",
                "faults --only SlowLink",
                "faults --only links/case",
                "faults --only 'guest#method'",
                "faults --only '('",
                "faults --only ''",
                "faults --only links --tier sample",
                "faults --only nothing --dry-run",
                "faults --tier nightly",
                "faults --seed x",
                ":low --only nothing",
                "--changed --only links"
            })
    void aSelectionOfNothingIsAnError(String arguments) {
        Shell.Outcome outcome = run("tests/check/run-suites " + arguments);

        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).isNotEmpty();
        assertThat(root.resolve("runs")).doesNotExist();
    }

    @Test
    void theNameOfATestLeadsToItsSuite() {
        assertThat(run("tests/check/run-suites disks").expectFailure()).contains(" test faults --only disks\n");
    }
}
