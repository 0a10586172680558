package io.kvorum.kubelet.pod.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.kvorum.kubelet.TaskFixture;
import io.kvorum.kubelet.config.KubeletConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DnsSettingsTest {
    @Test
    void kubeletArgumentsOverrideTheClusterSettings(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("resolv"), "nameserver 192.0.2.1\nsearch shop.example\n");
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withNamespace("till")
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .build();
        KubeletConfig.PodDns dns = TaskFixture.config(
                        directory,
                        Map.of(
                                "cluster-dns",
                                "10.43.0.53,10.43.0.54",
                                "cluster-domain",
                                "site",
                                "resolv-conf",
                                file.toString()))
                .podDns();

        DnsSettings settings = DnsSettings.of(pod, dns, DnsSettings.ofMachine(dns.resolvConf()));

        assertThat(settings.servers()).containsExactly("10.43.0.53", "10.43.0.54");
        assertThat(settings.searches()).containsExactly("till.svc.site", "svc.site", "site", "shop.example");
        assertThat(DnsSettings.ofMachine("").servers()).isEmpty();
    }

    @Test
    void fileOfTheHostIsNormalized(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("resolv.conf");
        Files.writeString(file, "nameserver 10.0.0.1\nsearch .\n");
        assertThat(DnsSettings.ofMachine(file.toString()).searches()).isEmpty();

        Files.writeString(file, """
                # B\u00fcro
                nameserver 10.0.0.1\r
                nameserver 10.0.0.1
                search shop.example. shop.example . lan
                options ndots:1 edns0
                options ndots:2
                """, StandardCharsets.ISO_8859_1);
        assertThat(DnsSettings.ofMachine(file.toString()))
                .isEqualTo(new DnsSettings(
                        List.of("10.0.0.1"), List.of("shop.example", "lan"), List.of("edns0", "ndots:2")));
    }
}
