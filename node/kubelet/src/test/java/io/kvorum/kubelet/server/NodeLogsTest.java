package io.kvorum.kubelet.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeLogsTest {
    @TempDir
    Path directory;

    @Test
    void onlyFilesUnderTheLogDirectoryAreServed() throws IOException {
        Path root = Files.createDirectories(directory.resolve("log/pods")).getParent();
        Path log = Files.writeString(root.resolve("syslog"), "x");
        Files.writeString(directory.resolve("secret"), "x");
        Files.createSymbolicLink(root.resolve("inside"), log);
        Files.createSymbolicLink(root.resolve("outside"), directory.resolve("secret"));
        NodeLogs logs = new NodeLogs(root);

        assertThat(logs.find("syslog")).isPresent();
        assertThat(logs.find("inside")).isPresent();
        assertThat(logs.find("")).isPresent();
        assertThat(logs.find("outside")).isEmpty();
        assertThat(logs.find("../secret")).isEmpty();
        assertThat(logs.find("/etc/hostname")).isEmpty();
        assertThat(logs.find("missing")).isEmpty();
        assertThat(NodeLogs.listing(root)).contains("<a href=\"./pods/\">pods/</a>", ">syslog</a>");
    }
}
