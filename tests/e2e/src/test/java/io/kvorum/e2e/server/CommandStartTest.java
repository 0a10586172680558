package io.kvorum.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Shell;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the startup of the distribution's commands. Needs the built distribution with its AOT caches. */
final class CommandStartTest {
    /** The JVM silently ignores a cache that was created with other options or jars, which doubles each command's time. */
    @ParameterizedTest
    @ValueSource(strings = {"etcdctl", "crictl", "k3s"})
    void everyToolUsesItsAotCache(String tool) {
        assumeTrue(Files.exists(Distribution.DIRECTORY.resolve("lib/kvorum.aot")), "built without AOT caches");
        new Shell()
                .with("JDK_JAVA_OPTIONS", "-XX:AOTMode=on")
                .run(Duration.ofMinutes(1), List.of(Distribution.program(tool).toString(), "--help"))
                .expectSuccess();
    }

    /** Containers and lab hosts can share {@code /tmp}, where the JVM would print a warning into the command's output. */
    @Test
    void unrelatedJvmWithTheSamePidCausesNoMessage() {
        String script = """
            file=/tmp/hsperfdata_$(id -un)/$$
            mkdir -p "${file%/*}"
            exec 9>"$file"
            flock 9
            exec "$0" --version
            """;
        String output = new Shell()
                .run(
                        Duration.ofMinutes(1),
                        List.of("sh", "-ec", script, Distribution.program("k3s").toString()))
                .expectSuccess();
        assertThat(output).startsWith("k3s version");
    }
}
