package io.kvorum.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests dist/version in a repository with one commit. */
final class VersionScriptTest extends ScriptFixture {
    private String first;

    @BeforeEach
    void createRepository() throws IOException {
        copy("dist/version");
        copy(".gitattributes");
        write(".gitignore", "/copy\n");
        run("git init -q").expectSuccess();
        first = commit("2027-01-01T00:00:00Z");
    }

    private String commit(String time) {
        return run("git add -A && GIT_COMMITTER_DATE=%s git -c user.name=a -c user.email=a@example.com commit --allow-empty -qm a && dist/version"
                        .formatted(time))
                .expectSuccess();
    }

    @Test
    void eachCommitAndEachUncommittedChangeHasItsOwnVersion() {
        String changed = run("echo 1 >file && dist/version").expectSuccess();
        String changedAgain = run("echo 2 >file && dist/version").expectSuccess();
        String second = commit("2027-01-01T00:01:00Z");

        assertThat(first).matches("v1\\.36\\.0\\+kvorum1051200\\.([0-9a-f]{8}) \\1[0-9a-f]+\n");
        assertThat(changed).contains("+kvorum1051200.", ".dirty").isNotEqualTo(changedAgain);
        assertThat(second).contains("+kvorum1051201.").doesNotContain("dirty");
    }

    @Test
    void aRecordedTestResultDoesNotChangeTheVersion() throws IOException {
        write("tests/check/results", "one");
        assertThat(run("dist/version").expectSuccess()).isEqualTo(first);

        String second = commit("2027-01-01T00:01:00Z");
        write("tests/check/results", "two");
        assertThat(run("dist/version").expectSuccess()).isEqualTo(second);
    }

    @Test
    void sourceArchiveHasTheVersionOfItsCommitEvenInsideAnotherCheckout() {
        run("mkdir copy && git archive HEAD | tar -xC copy").expectSuccess();
        commit("2027-02-01T00:00:00Z");

        assertThat(run("copy/dist/version").expectSuccess()).isEqualTo(first);
    }

    @Test
    void shallowCloneHasTheVersionOfAFullOne() {
        String second = commit("2027-02-01T00:00:00Z");

        assertThat(run("git clone -q --depth 1 \"file://$PWD\" copy && copy/dist/version")
                        .expectSuccess())
                .isEqualTo(second);
    }

    @Test
    void copyWithoutItsCommitHasTheNumberZero() {
        assertThat(run("mkdir copy && cp -a dist copy && copy/dist/version").expectSuccess())
                .isEqualTo("v1.36.0+kvorum0 unknown\n");
    }

    @Test
    void theNumberHasSevenDigitsUntil2044() {
        assertThat(commit("2043-12-31T00:00:00Z")).startsWith("v1.36.0+kvorum9990720.");
    }
}
