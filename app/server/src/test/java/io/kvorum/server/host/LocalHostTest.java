package io.kvorum.server.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalHostTest {
    @TempDir
    private Path directory;

    @Test
    void hostKeepsItsGeneratedNodeId() throws Exception {
        Path file = directory.resolve("node/id");

        String id = LocalHost.nodeId(file, new Random(1));

        assertThat(id).matches("[0-9a-f]{8}");
        assertThat(LocalHost.nodeId(file, new Random(2))).isEqualTo(id);
        assertThat(Files.readString(file)).isEqualTo(id + "\n");
    }

    @Test
    void interfacesOwnAddressPrecedesVirtualIps() {
        assertThat(LocalHost.addressesIn("""
                        3: eth1    inet 10.0.0.100/32 scope global eth1\\       valid_lft forever preferred_lft forever
                        3: eth1    inet 10.0.0.7/24 brd 10.0.0.255 scope global eth1\\       valid_lft forever
                        3: eth1    inet 10.0.0.8/24 brd 10.0.0.255 scope global secondary eth1\\       valid_lft forever
                        """)).containsExactly("10.0.0.7", "10.0.0.8", "10.0.0.100");
    }
}
