package io.kvorum.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests need_packages and tests/lab/unpack with a fake apt, whose packages are the directories in "archive". */
final class PackageScriptsTest extends ScriptFixture {
    @BeforeEach
    void makeHostWithoutPackages() throws IOException {
        copy("tests/lab/prepare");
        copy("tests/lab/unpack");
        write("installed", "patchelf\n");
        write("calls", "");
        program("programs/id", "[ $1 = -u ] && echo 0 || echo root");
        program("programs/dpkg-query", "grep -qx \"$4\" installed && echo 'hold ok installed'");
        program("programs/apt-get", """
                while [ "$1" = -o ]; do shift 2; done
                echo "$*" >>'%1$s/calls'
                case $* in
                  --simulate*iperf3) printf 'Inst %%s\\n' 'libc6 [1] (2)' 'libspeed1 (1)' 'libclock1 (1)' 'adduser (1)' 'iperf3 (1)' ;;
                  '-qq download'*) shift 2; for name; do ln -s '%1$s/archive/'$name $name.deb; done ;;
                esac
                """.formatted(root));
        program("programs/dpkg-deb", "mkdir -p \"$3\"; [ ! -d \"$2\" ] || cp -a \"$2/.\" \"$3\"");
    }

    private Shell.Outcome needPackages(String sets) {
        return run("bash -euc '. tests/lab/prepare; need_packages " + sets + "'");
    }

    private List<String> calls() throws IOException {
        return Files.readAllLines(root.resolve("calls"));
    }

    @Test
    void packagesWithAServiceAreUnpackedAndTheOthersAreInstalled() throws IOException {
        List<String> services = List.of(
                "haproxy",
                "nftables",
                "containerd",
                "containernetworking-plugins",
                "docker-registry",
                "etcd-server",
                "xfsprogs",
                "postgresql",
                "prometheus",
                "prometheus-alertmanager");
        program("archive/prometheus-alertmanager/usr/bin/prometheus-alertmanager", "");

        needPackages("lab runtime clients disks databases monitoring registry docs")
                .expectSuccess();

        assertThat(calls())
                .filteredOn(call -> call.contains(" -y "))
                .singleElement()
                .satisfies(call -> assertThat(call.split(" "))
                        .contains("etcd-client", "runc", "mkdocs")
                        .doesNotContainAnyElementsOf(services));
        assertThat(services)
                .allSatisfy(name ->
                        assertThat(root.resolve(".cache/packages/" + name)).isDirectory());
    }

    @Test
    void installedServiceIsLeftAlone() throws IOException {
        write("installed", "etcd-server\netcd-client\n");

        needPackages("clients").expectSuccess();

        assertThat(calls()).isEmpty();
        assertThat(root.resolve(".cache")).doesNotExist();
    }

    @Test
    void userWithoutRootUnpacksAPackageOnce() throws IOException {
        program("programs/id", "echo 1000");

        needPackages("throughput").expectSuccess();
        needPackages("throughput").expectSuccess();

        assertThat(calls()).hasSize(2).endsWith("-qq download iperf3 libclock1 libspeed1");
    }

    @Test
    void programFindsTheLibrariesThatTheHostLacksEvenInACopy() throws IOException {
        assumeTrue(Shell.has("gcc") && Shell.has("patchelf"), "gcc and patchelf are not installed");
        write("clock.c", "int ticks(void) { return 42; }");
        write("speed.c", "int ticks(void); int speed(void) { return ticks(); }");
        write("main.c", "#include <stdio.h>\nint speed(void); int main(void) { printf(\"%d\", speed()); }");
        run("""
                        set -e; clock=archive/libclock1/usr/lib/private speed=archive/libspeed1/lib
                        mkdir -p $clock $speed archive/iperf3/usr/sbin
                        gcc -shared -fPIC -Wl,-soname,libclock.so.1 -o $clock/libclock.so.1 clock.c
                        gcc -shared -fPIC -Wl,-soname,libspeed.so.1,-rpath,/usr/lib/private -o $speed/libspeed.so.1 speed.c $clock/*
                        gcc -Wl,-rpath-link,$clock -o archive/iperf3/usr/sbin/measure main.c $speed/*
                        """).expectSuccess();

        assertThat(needPackages("throughput; measure").expectSuccess()).isEqualTo("42");
        assertThat(run("mv .cache/packages/iperf3 moved && moved/usr/sbin/measure")
                        .expectSuccess())
                .isEqualTo("42");
    }

    @Test
    void killedRunLeavesNoProgramAndTheNextRunCompletes() throws IOException {
        program("archive/iperf3/usr/bin/measure", "echo measured");
        program("programs/mv", "kill -KILL $PPID");

        needPackages("throughput").expectFailure();
        assertThat(Files.isExecutable(root.resolve(".cache/packages/bin/measure")))
                .isFalse();
        assertThat(root.resolve(".cache/packages/iperf3")).doesNotExist();

        Files.delete(root.resolve("programs/mv"));
        assertThat(needPackages("throughput; measure").expectSuccess()).isEqualTo("measured\n");
        assertThat(root.resolve(".cache/packages/.work")).doesNotExist();
    }
}
