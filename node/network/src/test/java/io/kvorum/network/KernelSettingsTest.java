package io.kvorum.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.IpFamily;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KernelSettingsTest {
    @TempDir
    private Path kernel;

    private final List<String> loaded = new ArrayList<>();

    @BeforeEach
    void aKernelWithoutModules() {
        put("net/ipv4/ip_forward", "0\n");
    }

    private void put(String setting, String value) {
        Path file = kernel.resolve(setting);
        try {
            Files.createDirectories(file.getParent());
            Files.writeString(file, value);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void load(String module) {
        loaded.add(module);
        if (module.equals("br_netfilter")) {
            put("net/bridge/bridge-nf-call-iptables", "0\n");
        }
    }

    /** Without it a pod gets no response from a Service whose pod is on the same node. */
    @Test
    void theModuleOfASettingIsLoadedFirst() {
        KernelSettings.forwarding(IpFamily.IPV4, kernel, 2, this::load).ensure();

        assertThat(kernel.resolve("net/bridge/bridge-nf-call-iptables")).hasContent("1");
        assertThat(kernel.resolve("net/ipv4/ip_forward")).hasContent("1");
        assertThat(loaded).startsWith("br_netfilter");
    }

    @Test
    void anUnavailableModuleIsTriedOnce() {
        KernelSettings settings = KernelSettings.forwarding(IpFamily.IPV4, kernel, 2, loaded::add);

        settings.ensure();
        settings.ensure();

        assertThat(loaded).doesNotHaveDuplicates();
        assertThat(kernel.resolve("net/ipv4/ip_forward")).hasContent("1");
    }

    @Test
    void aChangedSettingIsRestored() {
        KernelSettings settings = KernelSettings.forwarding(IpFamily.IPV4, kernel, 2, this::load);
        settings.ensure();
        put("net/ipv4/ip_forward", "0\n");

        settings.ensure();

        assertThat(kernel.resolve("net/ipv4/ip_forward")).hasContent("1");
    }

    @Test
    void conntrackLimitMatchesK3s() {
        Path most = kernel.resolve("net/netfilter/nf_conntrack_max");
        put("net/netfilter/nf_conntrack_max", "65536\n");

        KernelSettings.forwarding(IpFamily.IPV4, kernel, 2, this::load).ensure();
        assertThat(most).hasContent("131072");

        KernelSettings.forwarding(IpFamily.IPV4, kernel, 16, this::load).ensure();
        assertThat(most).hasContent("524288");
    }

    @Test
    void largerConntrackTableIsKept() {
        put("net/netfilter/nf_conntrack_max", "1048576\n");

        KernelSettings.forwarding(IpFamily.IPV4, kernel, 2, this::load).ensure();

        assertThat(kernel.resolve("net/netfilter/nf_conntrack_max")).hasContent("1048576");
    }

    @Test
    void resetConnectionsExpireBeforeATerminatingPodHasDrained() {
        put("net/netfilter/nf_conntrack_tcp_timeout_close", "10\n");

        KernelSettings.forwarding(IpFamily.IPV4, kernel, 2, this::load).ensure();

        assertThat(kernel.resolve("net/netfilter/nf_conntrack_tcp_timeout_close"))
                .hasContent("1");
    }
}
