package io.kvorum.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@code ./dev all} with fake suites. */
final class LongSuitesScriptTest extends ScriptFixture {
    @BeforeEach
    void createTree() throws IOException {
        copy("tests/check/all");
        write("tests/check/suites", "# name\ngood ; good 1 ; a\nbad ; bad ; b\nabsent ; absent ; c\n");
        program("dev", "echo \"$*\" >>runs; case $1 in bad) test -e fixed ;; absent) exit 77 ;; esac");
        program("dist/version", "echo v1.36.0+kvorum1.aaaa1111 aaaa1111");
    }

    private List<String> runs() throws IOException {
        List<String> runs = Files.readAllLines(root.resolve("runs"));
        Files.delete(root.resolve("runs"));
        return runs;
    }

    @Test
    void aSecondRunOmitsTheSuitesThatPassed() throws IOException {
        assertThat(run("tests/check/all >&2").expectFailure())
                .containsPattern("good +passed +\\d:\\d\\d .* aaaa1111")
                .containsPattern("bad +failed")
                .containsPattern("absent +skipped");
        assertThat(runs()).containsExactly("build", "good 1", "bad", "absent");

        run("touch fixed && tests/check/all").expectSuccess();

        assertThat(runs()).containsExactly("build", "bad", "absent");
    }

    @Test
    void resultsOfOtherSourcesAndDamagedRecordsDoNotCount() throws IOException {
        run("tests/check/all good").expectSuccess();
        program("dist/version", "echo v1.36.0+kvorum2.bbbb2222 bbbb2222");
        write(".cache/suites/bad", "");

        assertThat(run("tests/check/all --status").expectSuccess())
                .contains("aaaa1111 (outdated)")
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
        write("tests/check/suites", "vm ; vm ; a\npages ; pages ; b\ngood ; good ; c\n");
        program("dev", "echo $1 >>runs; [ $1 != vm ] || ! tests/check/all pages good");

        assertThat(run("tests/check/all").expectSuccess()).contains("pages: omitted, because a suite of another");
        assertThat(runs()).containsExactly("build", "vm", "good", "pages");
    }

    @Test
    void aConcurrentRunOfOtherSourcesIsRejected() throws IOException {
        program(
                "dev",
                "echo \"$*\" >>runs; [ $1 != good ] || { sed -i s/aaaa/bbbb/ dist/version; ! tests/check/all bad; }");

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

    @Test
    void everySuiteIsACommandOfDevAndDocumented() throws IOException {
        String usage = Files.readString(Lab.repository().resolve("dev"));
        String guide = Files.readString(Lab.repository().resolve("CONTRIBUTING.md"));

        assertThat(Files.readAllLines(Lab.repository().resolve("tests/check/suites")))
                .filteredOn(line -> !line.startsWith("#"))
                .isNotEmpty()
                .allSatisfy(line -> {
                    String[] fields = line.split(" *; *");
                    assertThat(usage).containsPattern("\n  " + fields[1].split(" ")[0] + "\\b");
                    assertThat(guide).contains("| `%s` |".formatted(fields[0]));
                });
    }
}
