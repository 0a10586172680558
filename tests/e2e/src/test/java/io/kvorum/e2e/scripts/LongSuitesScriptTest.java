package io.kvorum.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the tiers and the results of {@code ./dev test} with fake suites. */
@Tag("slow")
final class LongSuitesScriptTest extends ScriptFixture {
    @BeforeEach
    void createTree() throws IOException {
        copyLongSuites();
        write("tests/check/suites", """
                # a comment
                suite good
                  covers :top docs/commands
                  test good dist tests/good
                  sample 2 good sample SEED
                  nightly 5 good nightly
                  release 9 good 1
                suite bad
                  covers :low
                  test bad dist tests/bad
                  sample,release 3 bad
                suite absent
                  covers scripts/
                  test absent dist tests/absent
                  release 1 absent
                """);
        write("pom.xml", "<module>low</module>\n<module>top</module>\n<module>fakes</module>\n");
        write("low/pom.xml", "<artifactId>low</artifactId>\n");
        write("fakes/pom.xml", "<artifactId>fakes</artifactId>\n");
        write("top/pom.xml", "<artifactId>top</artifactId>\n" + uses("low", "compile") + uses("fakes", "test"));
        write(".gitignore", "runs\nfixed\n.cache\nclone\n");
        program(
                "dev",
                "case $1 in build) echo build >>runs ;; test) shift; exec tests/check/run-suites \"$@\" ;; esac");
        eachTest("case $1 in bad) test -e fixed ;; absent) exit 77 ;; esac");
        commit();
    }

    private static String uses(String module, String scope) {
        return "<dependency>\n<groupId>io.kvorum</groupId>\n<artifactId>%s</artifactId>\n<scope>%s</scope>\n"
                .formatted(module, scope);
    }

    /** The script gets the test's name and its arguments. */
    private void eachTest(String does) throws IOException {
        program("tests/check/run-test", "name=${2#tests/}; shift 2; set -- $name \"$@\"; echo \"$*\" >>runs; " + does);
    }

    private String plan() {
        return run("./dev test --changed --dry-run 2>&1").expectSuccess();
    }

    private String status() {
        return run("./dev test --status").expectSuccess();
    }

    private List<String> runs() throws IOException {
        List<String> runs = Files.readAllLines(root.resolve("runs"));
        Files.delete(root.resolve("runs"));
        return runs;
    }

    @Test
    void aResumedRunOmitsTheSuitesThatPassed() throws IOException {
        assertThat(run("./dev test --tier release >&2").expectFailure())
                .containsPattern("good +passed +\\d:\\d\\d .* [0-9a-f]{8} ")
                .containsPattern("bad +failed")
                .containsPattern("absent +skipped");
        assertThat(runs()).containsExactly("build", "good 1", "bad", "absent");

        run("touch fixed && ./dev test good bad --resume").expectSuccess();
        assertThat(runs()).containsExactly("build", "bad");

        run("./dev test good").expectSuccess();
        assertThat(runs()).containsExactly("build", "good 1");
    }

    @Test
    void aSkippedSuiteIsNotAPass() throws IOException {
        Shell.Outcome outcome = run("./dev test good absent");

        assertThat(outcome.exitCode()).isEqualTo(77);
        assertThat(outcome.out()).endsWith("1 passed, 0 failed, 1 skipped\n");
        run("./dev test good absent --resume").expectFailure();
        assertThat(runs()).containsExactly("build", "good 1", "absent", "build", "absent");
    }

    @Test
    void committedResultsHoldInAnotherCloneAndOutdateNothing() {
        run("./dev test good && touch fixed && ./dev test bad").expectSuccess();
        commit();

        run("git clone -q . clone").expectSuccess();
        assertThat(run("clone/tests/check/run-suites --status").expectSuccess())
                .containsPattern("good +passed")
                .containsPattern("bad +passed")
                .doesNotContain("outdated", "dirty");
        assertThat(run("clone/tests/check/run-suites --untested >&2").expectFailure())
                .contains("has not passed on this content: absent\n");
    }

    @Test
    void onlyAFailureReplacesAPassOnTheSameContent() throws IOException {
        run("./dev test good").expectSuccess();

        eachTest("exit 77");
        run("./dev test good").expectFailure();
        assertThat(status()).containsPattern("good +passed");

        eachTest("exit 1");
        run("./dev test good").expectFailure();
        assertThat(status()).containsPattern("good +failed");
    }

    @Test
    void aRunIsRecordedAsInterruptedUntilItEnds() throws IOException {
        eachTest("./dev test --status");

        assertThat(run("./dev test good").expectSuccess()).containsPattern("good +interrupted");
    }

    @Test
    void aRunThatDiffersFromTheTableIsNotRecorded() {
        for (String command : List.of(
                "./dev test good -- 2",
                "./dev test good --seed 3",
                "KVORUM_SKIP_BUILD=true ./dev test good",
                "KVORUM_TRAINING=none ./dev test good",
                "KVORUM_DISTRIBUTION=/old ./dev test good")) {
            assertThat(run(command).expectSuccess()).as(command).contains("not recorded");
        }

        assertThat(status()).containsPattern("good +not run");
    }

    @Test
    void aSuiteRunsOutsideACheckout() throws IOException {
        assertThat(run("rm -rf .git && ./dev test good").expectSuccess()).contains("not recorded");
        assertThat(runs()).containsExactly("build", "good 1");
    }

    @Test
    void aDocumentationCommitOutdatesNothingUnlessItChangesACommand() throws IOException {
        write("docs/operating/page.md", "Run:\n```\nk3s status\n```\n");
        run("./dev test good").expectSuccess();
        write("docs/operating/page.md", "Run this:\n```\nk3s status\n```\n");
        write("top/src/main/README.md", "text");
        commit();

        assertThat(status()).doesNotContain("outdated");
        write("docs/operating/page.md", "Run this:\n```\nk3s doctor\n```\n");
        assertThat(status()).contains("outdated");
    }

    @Test
    void aChangedDefinitionOutdatesItsSuite() {
        run("./dev test good && sed -i 's#tests/good#tests/better#' tests/check/suites")
                .expectSuccess();

        assertThat(status()).contains("outdated");
    }

    @Test
    void aChangeNeedsTheSuitesOfItsModuleAndThenThoseOfItsDependents() throws IOException {
        write("fakes/src/main/Fake.java", "");
        write("low/src/test/LowTest.java", "");
        assertThat(plan()).contains("no long suite");

        write("top/src/main/Top.java", "");
        assertThat(plan()).matches("good +2 min  good sample --seed \\d+\n");

        commit();
        write("low/src/main/Low.java", "");
        assertThat(plan()).matches("bad +3 min  bad\ngood .*\n");
    }

    @Test
    void theSamplesOfAChangeFitItsTimeAndTheRestIsNamed() throws IOException {
        write("tests/check/suites", """
                suite near
                  covers :low
                  test near - tests/near
                  sample 12 near a
                  sample 12 near b
                suite far
                  covers :top
                  test far - tests/far
                  sample 10 far
                suite long
                  covers :top
                  test long - tests/long
                  sample 11 long
                suite guest
                  covers :low
                  test guest - tests/guest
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

        run("./dev test --changed HEAD --seed 7").expectSuccess();
        assertThat(runs()).containsExactly("build", "good sample --seed=7");
    }

    @Test
    void aLargerTierCountsForASmallerOneButNotTheReverse() throws IOException {
        write("top/src/main/Top.java", "");

        run("./dev test --tier nightly && ./dev test --changed --resume && ./dev test good --resume")
                .expectSuccess();

        assertThat(runs()).containsExactly("build", "good nightly", "build", "good 1");
    }

    @Test
    void resultsOfOtherSourcesAndDamagedRecordsDoNotCount() throws IOException {
        run("./dev test good && printf 'bad\\tbad\\tpassed\\n' >>tests/check/results")
                .expectSuccess();
        write("low/src/main/Low.java", "");

        assertThat(status()).containsPattern("[0-9a-f]{8} \\(outdated\\)").containsPattern("bad +not run");
        run("./dev test good --resume").expectSuccess();
        assertThat(runs()).containsExactly("build", "good 1", "build", "good 1");
    }

    @Test
    void aFailureOutweighsAPassAfterAMerge() {
        run("./dev test bad; sed -n 's/failed/passed/p' tests/check/results >fixed; cat fixed >>tests/check/results")
                .expectSuccess();

        assertThat(status()).containsPattern("bad +failed");
    }

    @Test
    void aConcurrentRunSharesTheBuildAndOmitsTheRunningSuite() throws IOException {
        eachTest("[ $1 != good ] || ./dev test good bad || true");

        assertThat(run("./dev test good bad --resume").expectSuccess()).contains("good: omitted, because another");
        assertThat(runs()).containsExactly("build", "good 1", "bad");
    }

    @Test
    void onlyOneSuiteAtATimeUsesTheReleaseDirectory() throws IOException {
        write("tests/check/suites", """
                suite vm
                  test vm dist tests/vm
                  release 1 vm
                suite manual
                  test pages dist tests/pages
                  release 1 pages
                suite good
                  test good dist tests/good
                  release 1 good
                """);
        eachTest("[ $1 != vm ] || ! ./dev test manual good");

        assertThat(run("./dev test vm manual").expectSuccess()).contains("manual: omitted, because a suite of another");
        assertThat(runs()).containsExactly("build", "vm", "good", "pages");
    }

    @Test
    void aConcurrentRunOfOtherSourcesIsRejected() throws IOException {
        eachTest("[ $1 != good ] || { touch new-file; ! ./dev test bad; }");

        assertThat(run("./dev test good").expectSuccess()).contains("has built other sources");
        assertThat(runs()).containsExactly("build", "good 1");
    }

    @Test
    void eachSuiteGetsItsNameForItsReportsAndTheSharedBuild() throws IOException {
        program("tests/check/run-test", "echo $KVORUM_SUITE $KVORUM_DISTRIBUTION_BUILT >>runs");
        program("dev", "echo $1 $KVORUM_DISTRIBUTION_BUILT >>runs");

        run("KVORUM_DISTRIBUTION_BUILT=true tests/check/run-suites good bad").expectSuccess();
        assertThat(runs()).containsExactly("build", "good true", "bad true");
    }

    @Test
    void anUnknownOrMissingSuiteIsRejected() {
        assertThat(run("./dev test other").expectFailure()).contains("the suites are: good bad absent");
        assertThat(run("./dev test").expectFailure()).contains("usage: ./dev test SUITE");
        assertThat(root.resolve("runs")).doesNotExist();
    }
}
