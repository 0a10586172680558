package io.kvorum.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResolvConfFilesTest {
    @TempDir
    private Path directory;

    private Path file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private ResolvConfFiles choose(Path... candidates) {
        return new ResolvConfFiles(List.of(candidates), directory.resolve("agent/etc/resolv.conf"));
    }

    @Test
    void customResolvConfOverridesSystemdResolved() throws IOException {
        Path own = file("own", "search home.example\nnameserver 192.168.1.1\n");
        Path systemd = file("systemd", "nameserver 192.168.1.2\n");

        assertThat(List.of(choose(own, systemd).pods(), choose(own, systemd).clusterDns()))
                .containsOnly(own);
    }

    @Test
    void podsGetTheUpstreamServersOfALoopbackStub() throws IOException {
        Path stub = file("stub", "nameserver 127.0.0.53\noptions edns0 trust-ad\n");
        Path systemd = file("systemd", "nameserver 192.168.1.2\n");

        assertThat(List.of(choose(stub, systemd).pods(), choose(stub, systemd).clusterDns()))
                .containsOnly(systemd);
    }

    /** For example, Pi-hole or dnsmasq on the node. Cluster DNS still queries it, and so resolves names that only it knows. */
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1", "fe80::1", "fe80::1%eth0", "0.0.0.0"})
    void podsFallBackToPublicDnsServersAndClusterDnsKeepsTheNodesResolvers(String server) throws IOException {
        Path own = file("own", "search home.example\nnameserver " + server + "\n");

        ResolvConfFiles chosen = choose(own, directory.resolve("missing"));

        assertThat(chosen.pods()).content().contains("search home.example", "nameserver 8.8.8.8");
        assertThat(chosen.clusterDns()).isEqualTo(own);
    }

    /** In an air-gapped network, such queries would only wait for a timeout. */
    @Test
    void clusterDnsDoesNotFallBackToPublicServers() {
        Path missing = directory.resolve("missing");

        assertThat(choose(missing, directory.resolve("also missing")).clusterDns())
                .isEqualTo(missing);
    }

    @Test
    void nameServersOfALateLeaseReplaceThePublicOnes() throws IOException {
        Path own = file("own", "");
        ResolvConfFiles files = choose(own);
        assertThat(files.pods()).content().contains("8.8.8.8");

        file("own", "nameserver 192.168.1.1\n");

        assertThat(files.pods()).isEqualTo(own);
    }
}
