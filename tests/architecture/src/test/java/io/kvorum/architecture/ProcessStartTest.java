package io.kvorum.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Requires that programs run through {@code base/process}, which bounds their time and output. */
class ProcessStartTest {
    private static final Pattern START = Pattern.compile("\\bProcessBuilder\\b|getRuntime\\(\\)\\s*\\.exec\\(");

    @Test
    void onlyNamedClassesStartAProcessWithoutCommand() {
        assertThat(Repository.productSources().stream()
                        .filter(file -> !file.path().startsWith("base/process/"))
                        .filter(file -> START.matcher(file.text()).find())
                        .map(file -> Path.of(file.path()).getFileName().toString()))
                .as("use io.kvorum.process.Command")
                .containsExactlyInAnyOrder(
                        // They supervise a long-running process.
                        "Containerd.java",
                        "ContainerdProcess.java",
                        "Watchdog.java",
                        "PodFreeze.java",
                        "KillConformance.java",
                        // etcdctl runs the user's command without a deadline, and passes its output through.
                        "ExternalCommand.java",
                        // The test library starts JVMs in the user's locale, and its API runs on Java 17.
                        "JavaCommand.java",
                        "CacheBuilderMain.java");
    }
}
