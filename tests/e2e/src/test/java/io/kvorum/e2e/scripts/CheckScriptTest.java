package io.kvorum.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the tiers of {@code ./check} and {@code ./dev test} in a tree of four modules, with a fake Maven. */
@Tag("slow")
final class CheckScriptTest extends ScriptFixture {
    private static final String MAVEN = """
            echo "$*" >>runs
            report() { # MODULE CLASS CONTENT
              mkdir -p $1/target/surefire-reports
              printf '<testsuite name="%s" time="7.5">\\n<testcase name="one" classname="%s">\\n%s\\n' $2 $2 "$3" \\
                >$1/target/surefire-reports/TEST-$2.xml
            }
            """;

    @BeforeEach
    void createTree() throws IOException {
        copyDev();
        copyLongSuites();
        copy("check");
        copy("dist/download");
        copy("tests/check/maven");
        program("tests/lab/prepare", PREPARED);
        program("dist/images/build", "");
        program("tests/lab/rootfs", "");
        maven("report base/low io.kvorum.low.LowTest");
        write("tests/check/allowed-skips", "# a comment\n\nneeds Go\n");
        write("tests/check/suites", """
                suite first
                  covers :mid
                  test first - tests/first
                  sample 1 first
                suite second
                  covers :other
                  test second - tests/second
                  sample 1 second
                """);
        write(".gitignore", "runs\ntarget\n.cache\n");
        write(
                "pom.xml",
                "<module>base/low</module>\n<module>base/mid</module>\n<module>app/top</module>\n<module>app/other</module>\n");
        module("base/low", "");
        module("base/mid", "low");
        module("app/top", "mid");
        module("app/other", "");
    }

    private void module(String directory, String dependency) throws IOException {
        String name = directory.replaceFirst(".*/", "");
        String uses = dependency.isEmpty()
                ? ""
                : "<groupId>io.kvorum</groupId>\n<artifactId>%s</artifactId>\n".formatted(dependency);
        write(directory + "/pom.xml", "<artifactId>%s</artifactId>\n%s".formatted(name, uses));
        write("%s/src/test/java/%s/QuickTest.java".formatted(directory, name), "class QuickTest {}\n");
        write("%s/src/test/java/%s/SlowTest.java".formatted(directory, name), "@Tag(\"slow\")\nclass SlowTest {}\n");
    }

    private void maven(String does) throws IOException {
        program("programs/mvn", MAVEN + does);
    }

    private List<String> runs() throws IOException {
        return Files.readAllLines(root.resolve("runs"));
    }

    @Test
    void checkLeavesNoProcessAfterAnEarlyBuildFailure() throws IOException {
        program("programs/mvn", ": >failed; echo '[ERROR] A.java: cannot find symbol'; exit 1");
        program("dist/images/build", "until [ -e failed ]; do sleep 0.05; done; sleep 1");
        program("tests/lab/rootfs", ": >fetched");

        // Redirect to a file: a leftover process would keep a pipe open and block the test.
        run("./check --full >said 2>&1").expectFailure();

        assertThat(root.resolve("fetched")).exists();
        assertThat(root.resolve("said"))
                .content()
                .contains("cannot find symbol")
                .endsWith("0 passed, 1 failed, 0 skipped\n");
    }

    @Test
    void anInterruptedCheckStopsMaven() throws IOException {
        program("programs/mvn", "exec 9>lock; flock 9; : >building; exec sleep 60");

        run("""
                {
                ./check >said 2>&1 &
                until [ -e building ]; do sleep 0.05; done
                kill $!
                flock --timeout 20 lock true
                }""").expectSuccess();

        assertThat(root.resolve("said")).content().doesNotContain("passed");
    }

    @Test
    void failedClassesAreRetriedAloneWithoutAnotherBuild() throws IOException {
        maven("""
                case "$*" in
                  *-DskipTests*) ;;
                  *AgentsTest*) report tests/e2e io.kvorum.e2e.node.AgentsTest; report store/jraft io.kvorum.jraft.ClusterTest ;;
                  *-Dtest=*) report tests/e2e io.kvorum.e2e.node.AgentsTest '<failure message="late">' ;;
                  *) report store/jraft io.kvorum.jraft.ClusterTest '<failure message="late">' ;;
                esac""");

        assertThat(run("./check --full").expectSuccess())
                .contains("failed in the parallel run, retried alone: io.kvorum.e2e.node.AgentsTest.one: late")
                .contains("failed in the parallel run, retried alone: io.kvorum.jraft.ClusterTest.one: late")
                .endsWith("2 passed, 0 failed, 0 skipped\n");
        assertThat(runs()).filteredOn(words -> words.contains(" package")).hasSize(1);
        assertThat(runs().getLast())
                .contains("-pl store/jraft,tests/e2e -am")
                .contains("-Dtest=io.kvorum.e2e.node.AgentsTest,io.kvorum.jraft.ClusterTest ");
    }

    @Test
    void aTestThatFailsTwiceFailsTheCheck() throws IOException {
        maven("report base/low io.kvorum.low.LowTest '<error message=\"broken\">'");

        assertThat(run("./check >&2").expectFailure())
                .contains("failed: io.kvorum.low.LowTest.one: broken", "0 passed, 1 failed");
        assertThat(runs()).filteredOn(words -> words.contains("LowTest")).hasSize(1);
    }

    @Test
    void theQuickTierOmitsSlowTestsAndPrintsItsTimes() throws IOException {
        assertThat(run("./check").expectSuccess())
                .contains("7 s  low.LowTest", "omitted: slow tests")
                .containsPattern("\\d:\\d\\d  quick tests");
        assertThat(runs()).hasSize(2);
        assertThat(runs().getLast())
                .contains("-DexcludedGroups=slow", "-pl !:dist ")
                .containsPattern("-De2e.classes=\\S*scripts\\S*ThreeServersTest ")
                .doesNotContain("-Dtest=");
    }

    @Test
    void onlyTheQuickTierLimitsTheFormatterToChangedFilesAndOmitsTheBillOfMaterials() throws IOException {
        commit();
        run("./check").expectSuccess();
        assertThat("/tree/base/low/src/main/java/low/Old.java").matches(formattedFiles());

        run("rm runs && mkdir tests/upgrade && git rev-parse HEAD >tests/upgrade/release")
                .expectSuccess();
        write("base/low/src/main/java/low/New.java", "");
        write("app/top/src/test/java/top/NewTest.java", "");
        run("./check").expectSuccess();
        assertThat(List.of("/tree/base/low/src/main/java/low/New.java", "/tree/app/top/src/test/java/top/NewTest.java"))
                .allMatch(Pattern.compile(formattedFiles()).asMatchPredicate());
        assertThat("/tree/base/low/src/main/java/low/Old.java").doesNotMatch(formattedFiles());

        run("rm runs && ./check --full").expectSuccess();
        assertThat(runs().getFirst())
                .contains("spotless:check package")
                .doesNotContain("spotlessFiles", "bom.skip", "-Dquick");
    }

    private String formattedFiles() throws IOException {
        return runs().getFirst().replaceFirst(".* -DspotlessFiles=(\\S+) .*", "$1");
    }

    @Test
    void inCiOnlyListedSkipsPass() throws IOException {
        maven("""
                report base/low io.kvorum.low.LowTest
                report base/low io.kvorum.low.GoTest '<skipped message="gofmt needs Go"/>'
                report base/low io.kvorum.low.LabTest '<skipped type="T"><![CDATA[T: Assumption failed: no lab here'""");

        assertThat(run("./check --full").expectSuccess())
                .contains("skipped: io.kvorum.low.LabTest.one: no lab here")
                .endsWith("1 passed, 0 failed, 2 skipped\n");
        assertThat(run("CI=true ./check --full >&2").expectFailure())
                .contains("tests/check/allowed-skips: io.kvorum.low.LabTest.one", "1 passed, 1 failed, 1 skipped");
    }

    @Test
    void aChangeRunsItsModuleAndTheQuickTestsOfItsDependents() throws IOException {
        commit();
        write("base/low/src/main/java/New.java", "");

        assertThat(run("./check --changed").expectSuccess())
                .contains("this change needs, first: ./dev test --changed\n");
        assertThat(runs())
                .singleElement()
                .asString()
                .contains("-Dtest=low/QuickTest,low/SlowTest,mid/QuickTest,top/QuickTest ");
    }

    @Test
    void errorProneChecksTheFilesThatDifferFromThePreviousReleaseOrElseAll() throws IOException {
        write("base/low/src/main/java/low/Old.java", "");
        commit();
        run("./check").expectSuccess();
        assertThat(runs().getLast()).contains("-Dlint.files=**/*.java ");

        run("mkdir tests/upgrade && git rev-parse HEAD >tests/upgrade/release").expectSuccess();
        write("base/low/src/main/java/low/New.java", "");
        commit();
        write("app/top/src/test/java/top/NewTest.java", "");
        run("./check").expectSuccess();
        assertThat(runs().getLast()).contains("-Dlint.files=low/New.java,top/NewTest.java ");

        run("echo '<errorprone.version>3' >>pom.xml && ./check").expectSuccess();
        assertThat(runs().getLast()).contains("-Dlint.files=**/*.java ");
    }

    @Test
    void anUnknownBaseIsRejected() {
        commit();

        assertThat(run("./check --changed nowhere").expectFailure()).contains("'nowhere' is not a commit");
    }

    @Test
    void classesFromABuildWithoutLintersAreCompiledAgain() throws IOException {
        write("base/low/target/classes/io/A.class", "");
        run("./check").expectSuccess();
        assertThat(root.resolve("base/low/target/classes/io")).doesNotExist();

        write("base/low/target/classes/io/A.class", "");
        run("touch -d yesterday base/low/target/classes/io/A.class && ./check").expectSuccess();
        assertThat(root.resolve("base/low/target/classes/io/A.class")).exists();
    }

    @Test
    void devTestRunsOnlyTheNamedModule() throws IOException {
        maven("report base/mid io.kvorum.mid.QuickTest-mid-suite");

        run("./dev test :mid").expectSuccess();

        assertThat(runs().getLast()).contains("mid/QuickTest", "mid/SlowTest").doesNotContain("low/", "top/");
        assertThat(run("./dev test :absent").expectFailure()).contains("there is no module :absent");
    }

    @Test
    void devTestFailsIfMavenRunsNoTest() throws IOException {
        maven("");

        assertThat(run("./dev test :mid --only 'Quick#absent' >&2").expectFailure())
                .contains("0 passed, 0 failed, 0 skipped");
        assertThat(runs().getLast()).contains("-pl :mid -am -Dtest=mid/QuickTest#absent ");
    }

    @Test
    void devReleaseNamesTheSuitesThatHaveNotPassedAndStillBuilds() throws IOException {
        write("tests/check/suites", "suite first\ncovers :mid\ntest first - tests/first\nrelease 1 first\n");
        program("tests/first", "");
        program("dist/release", "echo directory");
        assertThat(run("./dev release 2>&1").expectSuccess()).contains("no Git checkout", "directory");
        commit();

        Shell.Outcome untested = run("./dev release");
        assertThat(untested.expectSuccess()).isEqualTo("directory\n");
        assertThat(untested.err()).contains("has not passed on this content: first\n");

        run("./dev test first").expectSuccess();
        assertThat(run("./dev release").err()).isEqualTo("the release tier has passed on this content\n");
    }
}
