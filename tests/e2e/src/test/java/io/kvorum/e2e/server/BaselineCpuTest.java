package io.kvorum.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the distribution under user-mode emulation of the oldest x86-64 CPU, which has neither AVX nor SSE4. */
@EnabledOnOs(architectures = "amd64", disabledReason = "the distribution is not built for x86-64")
final class BaselineCpuTest {
    private static final Path EMULATOR = Path.of("/usr/bin/qemu-x86_64");

    @TempDir
    private Path directory;

    @BeforeEach
    void requireEmulator() {
        assumeTrue(Files.isExecutable(EMULATOR), "QEMU is not installed (apt-get install qemu-user)");
    }

    private String emulate(String command) {
        String script = "ulimit -c 0; cd \"$0\"; home=$1; exec %s -cpu qemu64 %s".formatted(EMULATOR, command);
        return new Shell()
                .run(
                        Duration.ofMinutes(3),
                        List.of("sh", "-c", script, directory.toString(), Distribution.DIRECTORY.toString()))
                .expectSuccess();
    }

    @Test
    void javaStartsFromTheServersAotCache() {
        javaStartsFromEachAotCache("kvorum", "server", "io.kvorum.cli.Main --version");
    }

    /** With AOTMode=on, the JVM fails instead of starting without the cache. */
    @ParameterizedTest
    @CsvSource({
        "agent, agent, io.kvorum.cli.Main --version",
        "commands, command, io.kvorum.cli.Main --version",
        "etcdctl, command, io.kvorum.etcdctl.Etcdctl version",
        "crictl, command, io.kvorum.crictl.Crictl --version"
    })
    @Tag("thorough")
    void javaStartsFromEachAotCache(String cache, String options, String main) {
        assumeTrue(Files.exists(Distribution.DIRECTORY.resolve("lib/kvorum.aot")), "built without AOT caches");

        assertThat(emulate(
                        "$home/runtime/bin/java @$home/lib/jvm.options @$home/lib/%s.options -XX:AOTMode=on -XX:AOTCache=$home/lib/%s.aot -cp $home/lib/kvorum.jar %s"
                                .formatted(options, cache, main)))
                .contains("version");
    }

    @Test
    void bundledProgramsStart() {
        String linker = "$home/programs/lib/ld.so --library-path $home/programs/lib $home/programs/";

        assertThat(emulate(linker + "bin/containerd --version")).startsWith("containerd");
        assertThat(emulate(linker + "bin/runc --version")).startsWith("runc version");
        assertThat(emulate(linker + "libexec/ip -V")).startsWith("ip utility");
    }
}
