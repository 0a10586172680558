package io.kvorum.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code ./quickstart} and the scripts of {@code dist}, with fakes for Maven, images and programs. */
@Tag("slow")
final class BuildScriptsTest extends ScriptFixture {
    private static final String QUICKSTART = "KVORUM_SKIP_BUILD=true ./quickstart one";

    @Test
    void programsThatCouldNotBeFetchedAreTriedAgainByTheNextBuild() throws IOException {
        for (String name : List.of("build", "helm", "k3s", "k3s-upgrade", "pause.c")) {
            copy("dist/images/" + name);
        }
        program("programs/gcc", "");
        program("dist/programs/record", "");
        program("tests/lab/mkimage", "while [ \"$1\" != --out ]; do shift; done; echo image >\"$2\"");
        program("dist/tools/traefik", "test -e network");
        program("dist/tools/helm", "test -e network");

        write("images/nginx.tar", "from an earlier build");

        assertThat(run("dist/images/build images 2>&1").expectSuccess()).contains("no helm", "no Traefik");
        assertThat(run("cd images; echo *.tar").expectSuccess()).isEqualTo("k3s.tar pause.tar\n");
        assertThat(root.resolve("images/on-demand/helm.tar")).doesNotExist();

        Files.createFile(root.resolve("network"));
        run("dist/images/build images").expectSuccess();
        assertThat(root.resolve("images/on-demand/helm.tar")).exists();
        assertThat(root.resolve("images/on-demand/traefik.tar")).exists();
    }

    @Test
    void thePostgresImageIsBuiltUnderALock() throws IOException {
        copy("tests/lab/postgres-image");
        program("programs/apt-cache", "echo ' Depends: postgresql-15'");
        program("tests/lab/mkimage", """
                flock --nonblock tests/lab/postgres-image true || : >locked
                while [ "$1" != --out ]; do shift; done
                echo image >"$2"
                """);

        run("tests/lab/postgres-image").expectSuccess();

        assertThat(root.resolve("locked")).exists();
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
        copyQuickstart();
        program("tests/lab/prepare", "need_java() { : >installed; }; need_packages() { : >installed; }");
        program("tests/lab/lab", "echo 'lab: cannot run here: the fix' >&2; exit 77");

        assertThat(run("./quickstart").expectFailure()).contains("the fix", "nothing was installed");

        assertThat(root.resolve("installed")).doesNotExist();
    }

    @Test
    void quickstartTimeoutIsConfigurable() throws IOException {
        fakeCluster("exit 1");

        assertThat(run("KVORUM_QUICKSTART_TIMEOUT=1 " + QUICKSTART).expectFailure())
                .contains("timed out after 1 s waiting for a Ready node");
        assertThat(run("KVORUM_QUICKSTART_TIMEOUT=5m " + QUICKSTART).expectFailure())
                .contains("KVORUM_QUICKSTART_TIMEOUT must be a number of seconds");
    }

    @Test
    void quickstartRetriesKubectlAfterAHandshakeTimeout() throws IOException {
        fakeCluster("[ $4 != logs ] || ! mkdir failed || { echo 'net/http: TLS handshake timeout' >&2; exit 1; }");

        assertThat(run(QUICKSTART).expectSuccess()).contains("Next steps");

        assertThat(root.resolve("failed")).exists();
    }

    private void copyQuickstart() throws IOException {
        copy("quickstart");
        copy("tests/lab/handshake");
        copyDev();
    }

    private void fakeCluster(String kubectl) throws IOException {
        copyQuickstart();
        program("tests/lab/prepare", PREPARED);
        program("tests/lab/lab", "case $1 in path) echo h1 ;; exec) echo '<h1>Welcome</h1><p></p>' ;; esac");
        write("h1/etc/rancher/k3s/k3s.yaml", "kind: Config");
        write("h1/var/lib/rancher/k3s/server/token", "token");
        program("dist/target/kvorum/bin/kvorum", kubectl);
    }

    @Test
    void aSuiteDoesNotRebuildASharedDistributionAsADependency() throws IOException {
        copyDev();
        write("pom.xml", "");
        program("tests/lab/prepare", PREPARED);
        program("tests/torture/run", "");
        program("programs/mvn", "echo \"$@\"");

        assertThat(run("KVORUM_DISTRIBUTION_BUILT=true tests/check/run-test dist,:torture tests/torture/run")
                        .expectSuccess())
                .contains("-Ddistribution.built", "-pl :torture");
    }

    @Test
    void quickstartDownStopsAQuickstartThatIsStillBuilding() throws IOException {
        copyQuickstart();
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

    @Test
    void quickstartStopsItsDownloadsWhenTheBuildFails() throws IOException {
        copyQuickstart();
        program("tests/lab/prepare", PREPARED);
        program("tests/lab/lab", "");
        program("programs/git", "");
        program("dist/download", "flock lock sh -c ': >downloading; exec sleep 60' & wait");
        program("programs/mvn", "until [ -e downloading ]; do sleep 0.05; done; exit 1");

        run("./quickstart one >said 2>&1").expectFailure();

        assertThat(root.resolve("said")).content().contains("the build failed");
        run("flock --timeout 20 lock true").expectSuccess();
    }
}
