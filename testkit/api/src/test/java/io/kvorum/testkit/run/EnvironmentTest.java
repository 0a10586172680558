package io.kvorum.testkit.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EnvironmentTest {
    @ParameterizedTest
    @CsvSource({
        "KEY=https://a, true",
        "%test.KEY=https://a, true",
        "%prod.KEY=https://a, false",
        "KEY=https://a;%test.KEY=, false"
    })
    void quarkusServerIsFoundOnlyIfItAppliesToTests(String lines, boolean isFound, @TempDir Path directory)
            throws IOException {
        Files.writeString(
                directory.resolve("application.properties"),
                lines.replace("KEY", "quarkus.kubernetes-client.api-server-url").replace(';', '\n'));

        try (var loader = new URLClassLoader(new URL[] {directory.toUri().toURL()}, null)) {
            assertThat(Environment.quarkusServerSetting(loader).isPresent()).isEqualTo(isFound);
        }
    }
}
