package io.kvorum.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FirewallOpeningsTest {
    @TempDir
    private Path host;

    @Test
    void onlyActiveFirewallsAreReportedWithTheirCommands() throws IOException {
        assertThat(FirewallOpenings.ofDefaultServer().advice(host)).isEmpty();
        enableFirewalls();

        assertThat(FirewallOpenings.ofDefaultServer().advice(host).values())
                .satisfiesExactly(
                        firewalld -> assertThat(firewalld)
                                .contains("firewall-cmd --permanent --add-port=6443/tcp", "--add-source=10.42.0.0/16"),
                        ufw -> assertThat(ufw)
                                .contains(
                                        "ufw allow 6443,9345,2379,2380,10250,17000:17999/tcp",
                                        "ufw allow 2380,8472/udp"));
    }

    @Test
    void commandsFollowTheConfiguration() throws IOException {
        enableFirewalls();

        assertThat(FirewallOpenings.ofNode("wireguard-native", List.of("10.52.0.0/16", "fd52::/56"), true)
                        .advice(host)
                        .values())
                .hasSize(2)
                .allSatisfy(commands -> assertThat(commands)
                        .contains("10.52.0.0/16", "fd52::/56", "51820", "51821", "5001")
                        .doesNotContain("10.42.", "8472", "6443"));
    }

    private void enableFirewalls() throws IOException {
        Files.writeString(Files.createDirectories(host.resolve("etc/ufw")).resolve("ufw.conf"), "ENABLED=yes\n");
        Files.createSymbolicLink(
                Files.createDirectories(host.resolve("run/systemd/units")).resolve("invocation:firewalld.service"),
                Path.of("1a2b"));
    }
}
