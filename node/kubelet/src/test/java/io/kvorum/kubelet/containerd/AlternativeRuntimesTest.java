package io.kvorum.kubelet.containerd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AlternativeRuntimesTest {
    private static String toml(List<String> programs, String template) {
        return AlternativeRuntimes.toToml(
                name -> programs.contains(name) ? Optional.of(Path.of("/usr/bin", name)) : Optional.empty(),
                template,
                false);
    }

    @Test
    void aRuntimeInstalledOnTheHostGetsAHandler() {
        assertThat(toml(List.of("crun", "containerd-shim-spin-v2"), "")).isEqualTo("""

                [plugins."io.containerd.grpc.v1.cri".containerd.runtimes."crun"]
                  runtime_type = "io.containerd.runc.v2"

                [plugins."io.containerd.grpc.v1.cri".containerd.runtimes."crun".options]
                  BinaryName = "/usr/bin/crun"
                  SystemdCgroup = false

                [plugins."io.containerd.grpc.v1.cri".containerd.runtimes."spin"]
                  runtime_type = "io.containerd.spin.v2"
                """);
        assertThat(toml(List.of(), "")).isEmpty();
    }

    @Test
    void aRuntimeOfTheOperatorsTemplateIsNotDefinedTwice() {
        List<String> programs = List.of("nvidia-container-runtime", "nvidia-container-runtime.cdi");
        for (String name : List.of("nvidia", "\"nvidia\"", "'nvidia'")) {
            assertThat(toml(programs, "[plugins.\"io.containerd.grpc.v1.cri\".containerd.runtimes." + name + "]\n"))
                    .doesNotContain("runtimes.\"nvidia\"]")
                    .contains("runtimes.\"nvidia-cdi\"]");
        }
    }

    @Test
    void defaultRuntimeMustExist() {
        String configuration =
                ContainerdFixture.settings(Path.of("/data"), ContainerDefaults.USUAL, ContainerdFixture.HOST)
                                .toToml()
                        + toml(List.of("nvidia-container-runtime"), "");

        AlternativeRuntimes.require("runc", configuration);
        AlternativeRuntimes.require("nvidia", configuration);
        assertThatThrownBy(() -> AlternativeRuntimes.require("crun", configuration))
                .isInstanceOf(ContainerdUnavailable.class)
                .hasMessageContaining(
                        "the default runtime crun is neither installed on this host nor defined in config.toml.tmpl");
    }
}
