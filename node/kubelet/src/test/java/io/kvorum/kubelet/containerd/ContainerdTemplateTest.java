package io.kvorum.kubelet.containerd;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.linux.CgroupDriver;
import io.kvorum.kubelet.registry.RegistryHosts;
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
import org.junit.jupiter.params.provider.ValueSource;

class ContainerdTemplateTest {
    @TempDir
    private Path directory;

    private Path write(String name, String text) throws IOException {
        return Files.writeString(
                Files.createDirectories(directory.resolve("agent/etc/containerd"))
                        .resolve(name),
                text);
    }

    private ContainerdTemplate select() {
        return ContainerdTemplate.select(NodePaths.under(directory), new ContainerdVersion(2, 1));
    }

    private String rendered() {
        ContainerdSettings usual =
                ContainerdFixture.settings(directory, ContainerDefaults.USUAL, ContainerdFixture.HOST);
        var settings = new ContainerdSettings(
                usual.paths(),
                usual.programs(),
                usual.cni(),
                "pause:1",
                usual.defaults(),
                usual.host(),
                1,
                RegistryHosts.of(directory.resolve("registries.yaml")));
        return select().render(
                        settings, name -> Optional.of(Path.of("/bin", name)).filter(_ -> name.equals("crun")));
    }

    private Map<String, String> reported() {
        return RuntimeReview.unapplied(directory, "overlayfs", "");
    }

    @Test
    void templateCanExtendTheBaseConfiguration() throws IOException {
        String base = rendered();
        write("config.toml.tmpl", "{{- /* ours */ -}}\n{{ template \"base\" . }}\n[debug]\n");

        assertThat(rendered()).isEqualTo(base + "\n[debug]\n");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", textBlock = """
            version = 2                                                                            => version = 2
            a {{- .SystemdCgroup -}} b                                                             => afalseb
            {{ .NodeConfig.AgentConfig.PauseImage | printf "%q" }}                                 => "pause:1"
            {{if .IsRunningInUserNS}}a{{else if not .NodeConfig.NoFlannel}}b{{else}}c{{end}}       => b
            {{ with .NodeConfig.DefaultRuntime }}{{ . }}{{ else }}none{{ end }}                    => none
            {{ $p := .Program }}{{ and (eq $p "k3s") (or .DisableCgroup `x`) }}                    => x
            {{define "t"}}<{{.}}>{{end}}{{template "t" $.Program}}                                 => <k3s>
            {{range $k, $v := .ExtraRuntimes}}{{$k}}={{$v.BinaryName}}{{end}}                      => crun=/bin/crun
            {{range .PrivateRegistryConfig.Configs}}{{.Auth.Password}}{{if .TLS}}!{{end}}{{end}}   => $1
            {{range .PrivateRegistryConfig.Mirrors}}{{range $i, $e := .Endpoints}}{{$i}}{{.}}{{end}}{{end}} => 0https://a1https://b
            """)
    void templateCanUseTheVariablesOfK3s(String template, String expected) throws IOException {
        Files.writeString(
                directory.resolve("registries.yaml"),
                "{mirrors: {m: {endpoint: [a, b]}}, configs: {a: {auth: {username: u, password: $1}}}}");
        write("config.toml.tmpl", template);

        assertThat(rendered()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                                |
            {{ template "base" . }};[debug]                                   |
            {{ template "base" . }};runtime_type = "io.containerd.runc.v2"    | CGROUPFS
            {{ template "base" . }};  SystemdCgroup = true                    | SYSTEMD
            version = 2;# SystemdCgroup = true                                | CGROUPFS
            version = 2;SystemdCgroup = false                                 | CGROUPFS
            version = 2;SystemdCgroup = {{ .SystemdCgroup }}                  |
            """)
    void kubeletFollowsTheCgroupDriverOfTheTemplate(String lines, @Nullable CgroupDriver expected) throws IOException {
        write("config.toml.tmpl", lines.replace(';', '\n'));

        assertThat(select().cgroupDriver()).isEqualTo(Optional.ofNullable(expected));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{{ .Unknown }}",
                "{{ if true }}",
                "{{ end }}",
                "{{ x",
                "{{}}",
                "{{ len . }}",
                "{{ if }}{{ end }}",
                "{{ \" }}",
                "{{define `a`}}{{template `a`}}{{end}}{{template `a`}}"
            })
    void anInvalidTemplateIsIgnoredAndReported(String template) throws IOException {
        String base = rendered();
        write("config.toml.tmpl", template);

        assertThat(rendered()).isEqualTo(base);
        assertThat(reported()).containsOnlyKeys("config.toml.tmpl");
    }

    @Test
    void theFormatWithoutAVersionIsConverted() throws IOException {
        write("config.toml.tmpl", "[plugins.cri.cni]");

        assertThat(rendered()).isEqualTo("version = 2\n[plugins.\"io.containerd.grpc.v1.cri\".cni]");
    }

    @Test
    void version3TakesPrecedenceIfContainerdReadsIt() throws IOException {
        write("config.toml.tmpl", "version = 2");
        write("config-v3.toml.tmpl", "{{ template \"base\" . }}");

        assertThat(rendered()).contains("version = 3", "cri.v1.runtime\".containerd.runtimes.\"crun\"]");
        assertThat(ContainerdTemplate.select(NodePaths.under(directory), new ContainerdVersion(1, 7))
                        .text())
                .isEqualTo("version = 2");
    }

    @Test
    void stargzFallsBackUnlessTheTemplateDefinesIt() throws IOException {
        assertThat(RuntimeReview.unapplied(directory, "stargz", "")).containsOnlyKeys("snapshotter");
        write("config.toml.tmpl", "[proxy_plugins.stargz]");
        assertThat(RuntimeReview.unapplied(directory, "stargz", "")).isEmpty();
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

    @Test
    void aTemplateWithoutTheBaseAndTheCniDirectoriesIsNamed() throws IOException {
        assertThat(select().networkAdvice()).isEmpty();
        write("config-v3.toml.tmpl", "{{ template \"base\" . }}\n");
        assertThat(select().networkAdvice()).isEmpty();

        write("config-v3.toml.tmpl", "version = 3\n");

        assertThat(select().networkAdvice().orElseThrow()).contains("config-v3.toml.tmpl replaces");
    }
}
