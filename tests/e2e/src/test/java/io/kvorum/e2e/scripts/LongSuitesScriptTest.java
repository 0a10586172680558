package io.kvorum.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@code ./dev all} with fake suites. */
final class LongSuitesScriptTest extends ScriptFixture {
    @BeforeEach
    void createTree() throws IOException {
        copyLongSuites();
        write("tests/check/suites", """
                # a comment
                suite good
                  aliases fine
                  covers :top docs/commands
                  sample 2 good sample SEED
                  nightly 5 good nightly
                  release 9 good 1
                suite bad
                  covers :low
                  sample,release 3 bad
                suite absent
                  covers scripts/
                  release 1 absent
                """);
        write("pom.xml", "<module>low</module>\n<module>top</module>\n<module>fakes</module>\n");
        write("low/pom.xml", "<artifactId>low</artifactId>\n");
        write("fakes/pom.xml", "<artifactId>fakes</artifactId>\n");
        write("top/pom.xml", "<artifactId>top</artifactId>\n" + uses("low", "compile") + uses("fakes", "test"));
        write(".gitignore", "runs\nfixed\n.cache\n");
        program("dev", "echo \"$*\" >>runs; case $1 in bad) test -e fixed ;; absent) exit 77 ;; esac");
        commit();
    }

    private static String uses(String module, String scope) {
        return "<dependency>\n<groupId>io.kvorum</groupId>\n<artifactId>%s</artifactId>\n<scope>%s</scope>\n"
                .formatted(module, scope);
    }

    private String plan() {
        return run("tests/check/all --changed --dry-run 2>&1").expectSuccess();
    }

    private List<String> runs() throws IOException {
        List<String> runs = Files.readAllLines(root.resolve("runs"));
        Files.delete(root.resolve("runs"));
        return runs;
    }

    @Test
    void aSecondRunOmitsTheSuitesThatPassed() throws IOException {
        assertThat(run("tests/check/all >&2").expectFailure())
                .containsPattern("good +passed +\\d:\\d\\d .* [0-9a-f]{8} ")
                .containsPattern("bad +failed")
                .containsPattern("absent +skipped");
        assertThat(runs()).containsExactly("build", "good 1", "bad", "absent");

        run("touch fixed && tests/check/all good bad").expectSuccess();

        assertThat(runs()).containsExactly("build", "bad");
    }

    @Test
    void aSkippedSuiteIsNotAPass() throws IOException {
        Shell.Outcome outcome = run("tests/check/all good absent");

        assertThat(outcome.exitCode()).isEqualTo(77);
        assertThat(outcome.out()).endsWith("1 passed, 0 failed, 1 skipped\n");
        run("tests/check/all good absent").expectFailure();
        assertThat(runs()).containsExactly("build", "good 1", "absent", "build", "absent");
    }

    @Test
    void aDocumentationCommitOutdatesNothingUnlessItChangesACommand() throws IOException {
        write("docs/operating/page.md", "Run:\n```\nk3s status\n```\n");
        run("tests/check/all good").expectSuccess();
        write("docs/operating/page.md", "Run this:\n```\nk3s status\n```\n");
        write("top/src/main/README.md", "text");
        commit();

        assertThat(run("tests/check/all --status").expectSuccess()).doesNotContain("outdated");
        write("docs/operating/page.md", "Run this:\n```\nk3s doctor\n```\n");
        assertThat(run("tests/check/all --status").expectSuccess()).contains("outdated");
    }

    @Test
    void aChangeNeedsTheSuitesOfItsModuleAndThenThoseOfItsDependents() throws IOException {
        write("fakes/src/main/Fake.java", "");
        write("low/src/test/LowTest.java", "");
        assertThat(plan()).contains("no long suite");

        write("top/src/main/Top.java", "");
        assertThat(plan()).matches("good +2 min  ./dev good sample \\d+\n");

        commit();
        write("low/src/main/Low.java", "");
        assertThat(plan()).matches("bad +3 min  ./dev bad\ngood .*\n");
    }

    @Test
    void theSamplesOfAChangeFitItsTimeAndTheRestIsNamed() throws IOException {
        write("tests/check/suites", """
                suite near
                  covers :low
                  sample 12 near a
                  sample 12 near b
                suite far
                  covers :top
                  sample 10 far
                suite long
                  covers :top
                  sample 11 long
                suite guest
                  covers :low
                  release 70 guest
                """);
        write("low/src/main/Low.java", "");

        assertThat(plan().lines())
                .satisfiesExactlyInAnyOrder(
                        line -> assertThat(line).startsWith("near "),
                        line -> assertThat(line).startsWith("far "),
                        line -> assertThat(line).isEqualTo("not sampled, although they cover the change: guest long"));
    }

    @Test
    void theSameContentGetsTheSameSeedUnlessOneIsGiven() throws IOException {
        write("top/src/main/Top.java", "1");
        String first = plan();
        assertThat(plan()).isEqualTo(first);
        write("top/src/main/Top.java", "2");
        assertThat(plan()).isNotEqualTo(first);

        run("tests/check/all --changed HEAD --seed 7").expectSuccess();
        assertThat(runs()).containsExactly("build", "good sample 7");
    }

    @Test
    void aLargerTierCountsForASmallerOneButNotTheReverse() throws IOException {
        write("top/src/main/Top.java", "");

        run("tests/check/all --nightly && tests/check/all --changed && tests/check/all fine")
                .expectSuccess();

        assertThat(runs()).containsExactly("build", "good nightly", "build", "good 1");
    }

    @Test
    void resultsOfOtherSourcesAndDamagedRecordsDoNotCount() throws IOException {
        run("tests/check/all good").expectSuccess();
        write("low/src/main/Low.java", "");
        write(".cache/suites/bad.bad", "");

        assertThat(run("tests/check/all --status").expectSuccess())
                .containsPattern("[0-9a-f]{8} \\(outdated\\)")
                .containsPattern("bad +not run");
        run("tests/check/all good").expectSuccess();
        assertThat(runs()).containsExactly("build", "good 1", "build", "good 1");
    }

    @Test
    void aConcurrentRunSharesTheBuildAndOmitsTheRunningSuite() throws IOException {
        program("dev", "echo \"$*\" >>runs; [ $1 != good ] || tests/check/all good bad || true");

        assertThat(run("tests/check/all good bad").expectSuccess()).contains("good: omitted, because another");
        assertThat(runs()).containsExactly("build", "good 1", "bad");
    }

    @Test
    void onlyOneSuiteAtATimeUsesTheReleaseDirectory() throws IOException {
        write(
                "tests/check/suites",
                "suite vm\nrelease 1 vm\nsuite manual\nrelease 1 pages\nsuite good\nrelease 1 good\n");
        program("dev", "echo $1 >>runs; [ $1 != vm ] || ! tests/check/all manual good");

        assertThat(run("tests/check/all").expectSuccess()).contains("manual: omitted, because a suite of another");
        assertThat(runs()).containsExactly("build", "vm", "good", "pages");
    }

    @Test
    void aConcurrentRunOfOtherSourcesIsRejected() throws IOException {
        program("dev", "echo \"$*\" >>runs; [ $1 != good ] || { touch new-file; ! tests/check/all bad; }");

        assertThat(run("tests/check/all good").expectSuccess()).contains("has built other sources");
        assertThat(runs()).containsExactly("build", "good 1");
    }

    @Test
    void eachSuiteGetsItsNameForItsReports() throws IOException {
        program("dev", "[ $1 = build ] || echo $KVORUM_SUITE >>runs");

        run("tests/check/all good bad").expectSuccess();
        assertThat(runs()).containsExactly("good", "bad");
    }

    @Test
    void theCallersEnvironmentCannotSelectAnotherBuild() throws IOException {
        program("dev", "echo $1 $KVORUM_DISTRIBUTION_BUILT $KVORUM_SKIP_BUILD $KVORUM_DISTRIBUTION >>runs");

        run("KVORUM_DISTRIBUTION_BUILT=true KVORUM_SKIP_BUILD=true KVORUM_DISTRIBUTION=/old tests/check/all good")
                .expectSuccess();

        assertThat(runs()).containsExactly("build", "good true");
    }

    @Test
    void anUnknownSuiteIsRejected() {
        assertThat(run("tests/check/all other").expectFailure()).contains("the suites are: good bad absent");
    }
}
