package io.kvorum.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.ImageScript;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the scripts of the repository root and of {@code dist}, with fakes for Maven, images and programs. */
final class BuildScriptsTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private static final String PREPARED = "need_build_host() { :; }; need_java() { :; }; need_packages() { :; }";

    /** A separate source tree, because the scripts work in the tree that contains them. */
    @TempDir
    private Path root;

    private void copy(String name) throws IOException {
        Path copy = root.resolve(name);
        Files.createDirectories(copy.getParent());
        Files.copy(Lab.repository().resolve(name), copy, StandardCopyOption.COPY_ATTRIBUTES);
    }

    private void program(String name, String does) throws IOException {
        ImageScript.write(root.resolve(name), "#!/bin/sh\n" + does + "\n");
    }

    private Shell.Outcome run(String command) {
        return new Shell()
                .with("PATH", root.resolve("programs") + ":" + System.getenv("PATH"))
                .run(LIMIT, List.of("sh", "-c", "cd \"$0\" && " + command, root.toString()));
    }

    @Test
    void checkLeavesNoProcessAfterAnEarlyBuildFailure() throws IOException {
        copy("check");
        program("tests/lab/prepare", PREPARED);
        program("programs/mvn", ": >failed; exit 1");
        program("dist/images/build", "until [ -e failed ]; do sleep 0.05; done; sleep 1");
        program("tests/lab/rootfs", ": >fetched");

        // Redirect to a file: a leftover process would keep a pipe open and block the test.
        run("./check >said 2>&1").expectFailure();

        assertThat(root.resolve("fetched")).exists();
        assertThat(root.resolve("said")).content().endsWith("0 passed, 1 failed, 0 skipped\n");
    }

    @Test
    void failedClassesAreRetriedAloneWithoutAnotherBuild() throws IOException {
        copy("check");
        program("tests/lab/prepare", PREPARED);
        program("dist/images/build", "");
        program("tests/lab/rootfs", "");
        program("programs/mvn", """
                echo "$*" >>runs
                suite=tests/e2e/target/surefire-reports/TEST-io.kvorum.e2e.node.AgentsTest.xml
                class=store/jraft/target/surefire-reports/TEST-io.kvorum.jraft.ClusterTest.xml
                failed() { # REPORT CLASS
                  mkdir -p ${1%/*}
                  printf '<testsuite tests="1" failures="1">\\n<testcase name="one" classname="%s">\\n<failure message="late">\\n' $2 >$1
                }
                passed='<testsuite tests="1" failures="0">'
                case "$*" in
                  *-DskipTests*) ;;
                  *AgentsTest*) echo "$passed" >$suite; echo "$passed" >$class ;;
                  *-Dtest=*) failed $suite io.kvorum.e2e.node.AgentsTest ;;
                  *) failed $class io.kvorum.jraft.ClusterTest ;;
                esac""");

        run("./check >said 2>&1").expectSuccess();

        assertThat(root.resolve("said"))
                .content()
                .contains("failed in the parallel run, retried alone: io.kvorum.e2e.node.AgentsTest.one: late")
                .contains("failed in the parallel run, retried alone: io.kvorum.jraft.ClusterTest.one: late")
                .endsWith("2 passed, 0 failed, 0 skipped\n");
        List<String> runs = Files.readAllLines(root.resolve("runs"));
        assertThat(runs).filteredOn(words -> words.contains(" package")).hasSize(1);
        assertThat(runs.getLast())
                .contains("-pl store/jraft,tests/e2e -am")
                .contains("-Dtest=io.kvorum.e2e.node.AgentsTest,io.kvorum.jraft.ClusterTest ");
    }

    @Test
    void programsThatCouldNotBeFetchedAreTriedAgainByTheNextBuild() throws IOException {
        for (String name : List.of("build", "helm", "k3s", "k3s-upgrade", "pause.c")) {
            copy("dist/images/" + name);
        }
        program("programs/gcc", "");
        program("tests/lab/mkimage", "while [ \"$1\" != --out ]; do shift; done; echo image >\"$2\"");
        program("dist/tools/traefik", "test -e network");
        program("dist/tools/helm", "test -e network");

        assertThat(run("dist/images/build images 2>&1").expectSuccess()).contains("no helm", "no Traefik");
        assertThat(root.resolve("images/nginx.tar")).exists();
        assertThat(root.resolve("images/on-demand/helm.tar")).doesNotExist();

        Files.createFile(root.resolve("network"));
        run("dist/images/build images").expectSuccess();
        assertThat(root.resolve("images/on-demand/helm.tar")).exists();
        assertThat(root.resolve("images/on-demand/traefik.tar")).exists();
    }

    @Test
    void eachCommitAndEachUncommittedChangeHasItsOwnVersion() throws IOException {
        copy("dist/version");
        String commit = "git add -A && git -c user.name=a -c user.email=a@example.com commit -qm a && dist/version";

        String first = run("git init -q && " + commit).expectSuccess();
        String changed = run("echo 1 >file && dist/version").expectSuccess();
        String changedAgain = run("echo 2 >file && dist/version").expectSuccess();
        String second = run(commit).expectSuccess();

        assertThat(first).matches("v1\\.36\\.0\\+kvorum1\\.([0-9a-f]{8}) \\1[0-9a-f]+\n");
        assertThat(changed).contains("+kvorum1.", ".dirty").isNotEqualTo(changedAgain);
        assertThat(second).contains("+kvorum2.").doesNotContain("dirty");
    }

    @Test
    void packageWithAnotherChecksumIsNotUnpacked() throws IOException {
        copy("dist/programs/unpack");
        copy("dist/programs/debian");
        Files.writeString(
                root.resolve("dist/programs/packages.lock"),
                "snapshot 20260101T000000Z\namd64 runc 1 %s pool/runc.deb\n".formatted("0".repeat(64)));
        program("programs/curl", "while [ \"$1\" != -o ]; do shift; done; echo other >\"$2\"");
        program("programs/dpkg-deb", ": >unpacked");

        assertThat(run("dist/programs/unpack amd64 out").expectFailure())
                .contains("does not have the pinned checksum", "./dev lock");

        assertThat(root.resolve("unpacked")).doesNotExist();
    }

    @Test
    void quickstartRebuildsWhenAnyModuleChanges() throws IOException {
        List<String> directories;
        try (Stream<String> lines = Files.lines(Lab.repository().resolve("pom.xml"))) {
            directories = lines.filter(line -> line.contains("<module>"))
                    .map(line -> line.replaceFirst(".*<module>([a-z]+).*", "$1"))
                    .distinct()
                    .filter(directory -> !directory.equals("tests"))
                    .toList();
        }

        String watched = Files.readAllLines(Lab.repository().resolve("quickstart")).stream()
                .filter(line -> line.contains("git ls-files"))
                .findFirst()
                .orElseThrow();

        assertThat(watched.split(" ")).containsAll(directories);
    }

    @Test
    void quickstartInstallsNothingOnAHostThatCannotRunIt() throws IOException {
        copy("quickstart");
        copy("dev");
        program("tests/lab/prepare", "need_java() { : >installed; }; need_packages() { : >installed; }");
        program("tests/lab/lab", "echo 'lab: cannot run here: the fix' >&2; exit 77");

        assertThat(run("./quickstart").expectFailure()).contains("the fix", "nothing was installed");

        assertThat(root.resolve("installed")).doesNotExist();
    }

    @Test
    void quickstartDownStopsAQuickstartThatIsStillBuilding() throws IOException {
        copy("quickstart");
        copy("dev");
        program("tests/lab/prepare", PREPARED);
        program("tests/lab/lab", "[ \"$1\" != up ] || { : >hosts; exit 1; }");
        program("programs/id", "echo 0");
        program("programs/git", "");
        program("programs/mvn", ": >building; until [ -e taken-down ]; do sleep 0.05; done");

        run("""
                {
                ./quickstart one >said 2>&1 &
                until [ -e building ]; do sleep 0.05; done
                ./quickstart down
                : >taken-down
                wait $! || :
                }""").expectSuccess();

        assertThat(root.resolve("hosts")).doesNotExist();
    }
}
