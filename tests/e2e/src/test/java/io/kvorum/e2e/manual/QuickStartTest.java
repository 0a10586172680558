package io.kvorum.e2e.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the README's quick start, in its one-server form. */
final class QuickStartTest {
    private static final Duration LIMIT = Duration.ofMinutes(6);

    @TempDir
    private Path directory;

    private final DocumentedCommands pages =
            DocumentedCommands.read(List.of(Lab.repository().resolve("README.md")), "");

    @Test
    void oneCommandRunsAPod() throws IOException {
        // The distribution is already built, so Maven is replaced with a stub.
        Path maven = Files.writeString(directory.resolve("mvn"), "#!/bin/sh\n");
        Files.setPosixFilePermissions(maven, PosixFilePermissions.fromString("rwx------"));
        var shell = new Shell()
                .with("JAVA_HOME", System.getProperty("java.home"))
                .with("LAB_NAME", "quick")
                .with("LAB_SUBNET", "10.96.0")
                .with("LAB_DIR", directory.resolve("lab").toString())
                .with("PATH", directory + ":" + System.getenv("PATH"));
        Shell.Outcome check = shell.run(
                LIMIT, List.of(Lab.repository().resolve("tests/lab/lab").toString(), "check"));
        assumeTrue(check.exitCode() != 77, () -> check.err().strip());

        run(shell, pages.take("./quickstart down", Map.of()));
        try {
            String output = run(shell, pages.take("./quickstart one", Map.of()));
            assertThat(output).contains("Welcome to nginx!", "deployment.apps/hello created", "Next steps");
            assertThat(output)
                    .as("an operator has acted on a custom resource")
                    .containsPattern("website.example.com/shop created\n.*curl .*\nFresh bread from seven o'clock\n");
            assertThat(run(
                            shell,
                            pages.take("export KUBECONFIG=$(./dev kubeconfig)", Map.of()) + "\n"
                                    + pages.take("dist/target/kvorum/bin/kubectl get pods -A", Map.of())))
                    .containsPattern("default +web +1/1 +Running");
        } finally {
            assertThat(run(shell, pages.take("./quickstart down", Map.of()))).contains("everything is down");
        }
        assertThat(directory.resolve("lab")).doesNotExist();
    }

    private static String run(Shell shell, String command) {
        return shell.run(LIMIT, List.of("bash", "-ec", "cd " + Lab.repository() + "; " + command))
                .expectSuccess();
    }
}
