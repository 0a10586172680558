package io.kvorum.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.ImageScript;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the scripts get a JDK 25 on a host that has none, with fake package managers. */
final class JdkInstallationTest {
    @TempDir
    private Path root;

    @BeforeEach
    void makeHostWithoutJdk() throws IOException {
        Path script = Files.createDirectories(root.resolve("tests/lab")).resolve("prepare");
        Files.copy(Lab.repository().resolve("tests/lab/prepare"), script);
        for (String tool : List.of("cat", "cp", "dirname", "grep", "mkdir", "sed", "uname")) {
            Files.createSymbolicLink(
                    Files.createDirectories(root.resolve("path")).resolve(tool), Path.of("/usr/bin", tool));
        }
        ImageScript.write(root.resolve("jdk/bin/javac"), "#!/bin/sh\n");
        Files.writeString(root.resolve("jdk/release"), "JAVA_VERSION=\"25.0.2\"\n");
        program("id", "echo 0");
        program("apt-get", "case $* in *install*openjdk-25-jdk-headless) mkdir jvm; cp -a jdk jvm/java-25 ;; esac");
        program("apt-cache", "");
    }

    private void program(String name, String script) throws IOException {
        ImageScript.write(root.resolve("path").resolve(name), "#!/bin/sh\n" + script + "\n");
    }

    private Shell.Outcome needJava() {
        return new Shell()
                .with("PATH", root.resolve("path").toString())
                .with("JAVA_HOME", "")
                .with("KVORUM_JVM_DIRECTORY", root.resolve("jvm").toString())
                .run(
                        Duration.ofMinutes(1),
                        List.of(
                                "/bin/bash",
                                "-euc",
                                "cd $0; . tests/lab/prepare; need_java; echo $JAVA_HOME",
                                root.toString()));
    }

    @Test
    void jdkPackageOfTheLinuxDistributionIsPreferred() throws IOException {
        program("apt-cache", "echo '  Candidate: 25.0.5+8-1'");
        program("micromamba", "exit 1");

        assertThat(needJava().expectSuccess()).endsWith("/jvm/java-25\n");
    }

    @Test
    void condaForgeIsUsedIfTheDistributionHasNoJdkPackage() throws IOException {
        program("micromamba", "mkdir -p .cache/jdk/lib; cp -a jdk .cache/jdk/lib/jvm");

        assertThat(needJava().expectSuccess()).endsWith("/.cache/jdk/lib/jvm\n");
    }

    @Test
    void installCommandIsPrintedIfNoJdkCanBeInstalled() {
        assertThat(needJava().expectFailure()).contains("run this as root", "curl -fL https://api.adoptium.net/");
    }
}
