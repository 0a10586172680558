package io.kvorum.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JdkFinderTest {
    @TempDir
    Path directory;

    private Path install(String home, String version, String executable) throws IOException {
        Path java = Files.createFile(
                Files.createDirectories(directory.resolve(home + "/bin")).resolve(executable));
        java.toFile().setExecutable(true);
        Files.writeString(
                directory.resolve(home + "/release"), "IMPLEMENTOR=\"x\"\r\nJAVA_VERSION=\"" + version + "\"\r\n");
        return java;
    }

    private Path find(Map<String, String> environment) {
        return new JdkFinder(environment, Optional.empty(), List.of(directory.resolve("jvm")))
                .find()
                .normalize();
    }

    @Test
    void findsTheLayoutOfMacOsAndSkipsOlderVersions() throws IOException {
        install("jvm/a-8", "1.8.0_402", "java");
        install("jvm/b-21", "21.0.2", "java");

        assertThat(install("jvm/c-25.jdk/Contents/Home", "25.0.1", "java")).isEqualTo(find(Map.of()));
    }

    @Test
    void findsTheLayoutOfWindowsInTheEnvironment() throws IOException {
        Path java = install("Program Files/jdk", "26", "java.exe");

        assertThat(find(Map.of(
                        "JAVA_HOME_25_X64",
                        directory.resolve("Program Files/jdk").toString())))
                .isEqualTo(java);
        assertThat(find(Map.of("Path", "none" + File.pathSeparator + java.getParent())))
                .isEqualTo(java);
    }

    @Test
    void configuredJdkMustBeNewEnough() throws IOException {
        install("jvm/25", "25", "java");
        install("old", "17.0.1", "java");

        assertThatIllegalStateException()
                .isThrownBy(() ->
                        find(Map.of("KVORUM_JAVA_HOME", directory.resolve("old").toString())))
                .withMessageContaining("not a JDK 25");
    }

    @Test
    void messageSaysHowToInstallAJdk() {
        assertThatIllegalStateException()
                .isThrownBy(() -> find(Map.of()))
                .withMessageContainingAll("brew install", "winget install", "KVORUM_JAVA_HOME");
    }
}
