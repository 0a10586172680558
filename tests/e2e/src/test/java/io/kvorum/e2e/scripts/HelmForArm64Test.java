package io.kvorum.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a build on arm64 obtains Helm, with a fake Go toolchain. */
final class HelmForArm64Test {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Path SCRIPT = Path.of("dist/tools/helm");

    @TempDir
    private Path root;

    /** Uses a separate source tree, because the script caches its output there. */
    @BeforeEach
    void copyScript() throws IOException {
        Files.createDirectories(root.resolve(SCRIPT).getParent());
        Files.copy(Lab.repository().resolve(SCRIPT), root.resolve(SCRIPT), StandardCopyOption.COPY_ATTRIBUTES);
    }

    private void program(String name, String does) throws IOException {
        Path file = Files.createDirectories(root.resolve("programs")).resolve(name);
        Files.writeString(file, "#!/bin/sh\n" + does + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private void goKnows(String checksum) throws IOException {
        program("go", """
                if [ "$1" = mod ]; then
                  printf '{\\n\\t"Dir": "%%s",\\n\\t"Sum": "%%s"\\n}\\n' "%s" "%s"
                else
                  while [ "$1" != -o ]; do shift; done
                  echo "for $GOARCH" >"$2"
                fi""".formatted(root, checksum));
    }

    private Shell.Outcome helm() {
        return new Shell()
                .with("PATH", root.resolve("programs") + ":" + System.getenv("PATH"))
                .run(LIMIT, List.of(root.resolve(SCRIPT).toString(), root.toString(), "arm64"));
    }

    @Test
    void helmIsBuiltForArm64() throws IOException {
        String chosen = Files.readAllLines(root.resolve(SCRIPT)).stream()
                .filter(line -> line.startsWith("checksum="))
                .findFirst()
                .orElseThrow()
                .substring("checksum=".length());
        goKnows(chosen);

        helm().expectSuccess();

        assertThat(root.resolve("helm")).hasContent("for arm64").isExecutable();
    }

    /** Go prints the error where the script expects the module's path. */
    @Test
    void aFailedSourceDownloadIsReported() throws IOException {
        program("go", "printf '{\\n\\t\"Error\": \"no such host\"\\n}\\n'; exit 1");

        assertThat(helm().expectFailure()).contains("cannot download Helm", "no such host");
    }

    @Test
    void sourceWithAWrongChecksumIsNotBuilt() throws IOException {
        goKnows("h1:another");

        assertThat(helm().expectFailure()).contains("pinned checksum", "h1:another");

        assertThat(root.resolve("helm")).doesNotExist();
    }
}
