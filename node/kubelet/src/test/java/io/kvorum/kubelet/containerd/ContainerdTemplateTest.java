package io.kvorum.kubelet.containerd;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.kubelet.linux.CgroupDriver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerdTemplateTest {
    private static final String BASE = "version = 2\nroot = \"/a$1\"\n";

    @TempDir
    private Path directory;

    private String rendered(String template) throws IOException {
        Files.writeString(directory.resolve("config.toml.tmpl"), template);
        return ContainerdTemplate.render(directory.resolve("config.toml"), BASE, true);
    }

    @Test
    void templateCanExtendTheBaseConfiguration() throws IOException {
        assertThat(rendered("{{- /* ours */ -}}\n{{ template \"base\" . }}\n[debug]\n  level = \"info\"\n"))
                .isEqualTo("\n" + BASE + "\n[debug]\n  level = \"info\"\n");
    }

    @Test
    void templateCanUseTheCgroupDriver() throws IOException {
        assertThat(rendered("SystemdCgroup = {{ .SystemdCgroup }}\n")).isEqualTo("SystemdCgroup = true\n");
        assertThat(ContainerdTemplate.cgroupDriver(directory.resolve("config.toml")))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                                |
            {{ template "base" . }};[debug]                                   |
            {{ template "base" . }};runtime_type = "io.containerd.runc.v2"    | CGROUPFS
            {{ template "base" . }};  SystemdCgroup = true                    | SYSTEMD
            version = 2;# SystemdCgroup = true                                | CGROUPFS
            version = 2;SystemdCgroup = false                                 | CGROUPFS
            """)
    void kubeletFollowsTheCgroupDriverOfTheTemplate(String lines, @Nullable CgroupDriver expected) throws IOException {
        Files.writeString(directory.resolve("config.toml.tmpl"), lines.replace(';', '\n'));

        assertThat(ContainerdTemplate.cgroupDriver(directory.resolve("config.toml")))
                .isEqualTo(Optional.ofNullable(expected));
    }

    @Test
    void aCompleteTemplateReplacesTheConfiguration() throws IOException {
        assertThat(rendered("version = 2\n")).isEqualTo("version = 2\n");
    }

    @Test
    void unsupportedOrOtherVersionTemplateIsIgnored() throws IOException {
        assertThat(rendered("{{ template \"base\" . }}\n{{ if .IsRunningInUserNS }}x{{ end }}\n"))
                .isEqualTo(BASE);
        Files.delete(directory.resolve("config.toml.tmpl"));
        Files.writeString(directory.resolve("config-v3.toml.tmpl"), "version = 3\n");
        assertThat(ContainerdTemplate.render(directory.resolve("config.toml"), BASE, true))
                .isEqualTo(BASE);
    }

    @Test
    void containerdProxyVariablesLoseTheirPrefix() {
        assertThat(Containerd.ownVariables(Map.of(
                        "CONTAINERD_HTTPS_PROXY",
                        "http://proxy:3128",
                        "HTTPS_PROXY",
                        "http://other",
                        "CONTAINERD_",
                        "x")))
                .containsExactly(Map.entry("HTTPS_PROXY", "http://proxy:3128"));
    }
}
