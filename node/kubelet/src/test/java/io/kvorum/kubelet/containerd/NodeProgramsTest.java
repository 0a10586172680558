package io.kvorum.kubelet.containerd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.kubelet.config.NodePaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeProgramsTest {
    private static final String RUNTIME = "containerd containerd-shim-runc-v2 ctr";
    private static final String CNI = "bridge host-local loopback portmap";

    @TempDir
    private Path host;

    @TempDir
    private Path bundle;

    @BeforeEach
    void fillBundle() throws IOException {
        provide(
                bundle.resolve("bin"),
                RUNTIME + " runc nft iptables iptables-save iptables-restore ip bridge",
                "2.1.9+unknown");
        provide(bundle.resolve("cni"), CNI, "");
    }

    private static void provide(Path directory, String names, String version) throws IOException {
        for (String name : names.split(" ")) {
            Path file = Files.writeString(
                    Files.createDirectories(directory).resolve(name),
                    "#!/bin/sh\necho containerd github.com/containerd/containerd/v2 " + version);
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
        }
    }

    private NodePrograms programs(boolean prefersBundled) {
        return new NodePrograms(
                host, bundle, prefersBundled ? NodePrograms.Bundled.ALL : NodePrograms.Bundled.AS_FALLBACK);
    }

    @Test
    void hostProgramsComeFirstUnlessBundledOnesArePreferred() throws IOException {
        provide(host.resolve("usr/bin"), RUNTIME + " nft", "v1.7.24");

        assertThat(programs(false).containerd())
                .isEqualTo(new ContainerdPrograms(
                        host.resolve("usr/bin/containerd"),
                        new ContainerdVersion(1, 7),
                        host.resolve("usr/bin/ctr"),
                        bundle.resolve("cni")));
        assertThat(programs(false).tools()).contains(host.resolve("usr/bin/nft"), bundle.resolve("bin/runc"));
        assertThat(programs(true).containerd().version()).isEqualTo(new ContainerdVersion(2, 1));
        assertThat(programs(true).tools()).allMatch(tool -> tool.startsWith(bundle));
    }

    @ParameterizedTest
    @CsvSource({"0.9.8, false", "1.0.9, false", "1.1.3, true", "2.0.0, true"})
    void aNewerNftOfTheHostIsAlwaysUsed(String version, boolean isUsed) throws IOException {
        provide(host.resolve("usr/sbin"), "nft", "");
        Path nft = Files.writeString(host.resolve("usr/sbin/nft"), "#!/bin/sh\necho nftables v" + version);

        assertThat(programs(true).tools()).contains(isUsed ? nft : bundle.resolve("bin/nft"));
    }

    @Test
    void oldContainerdAndIncompleteCniPluginsOfTheHostAreSkipped() throws IOException {
        provide(host.resolve("usr/bin"), RUNTIME, "1.4.13~ds1");
        provide(host.resolve("opt/cni/bin"), "bridge loopback", "");

        ContainerdPrograms selected = programs(false).containerd();

        assertThat(selected.containerd()).isEqualTo(bundle.resolve("bin/containerd"));
        assertThat(selected.cniPlugins()).isEqualTo(bundle.resolve("cni"));
    }

    @Test
    void ctrThatLinksToKvorumIsNotUsed() throws IOException {
        provide(host.resolve("usr/local/bin"), "containerd containerd-shim-runc-v2 k3s", "1.6.20");
        Files.createSymbolicLink(host.resolve("usr/local/bin/ctr"), Path.of("k3s"));

        assertThat(programs(false).containerd().ctr()).isEqualTo(bundle.resolve("bin/ctr"));
    }

    @Test
    void symlinksPointToTheSelectedPrograms() throws IOException {
        Path run = host.resolve("run");
        provide(host.resolve("sbin"), "runc", "");

        programs(false).linkInto(run, programs(false).containerd());
        assertThat(Files.readSymbolicLink(run.resolve("bin/runc"))).isEqualTo(host.resolve("sbin/runc"));

        programs(true).linkInto(run, programs(true).containerd());
        assertThat(Files.readSymbolicLink(run.resolve("bin/runc"))).isEqualTo(bundle.resolve("bin/runc"));
        assertThat(Files.readSymbolicLink(run.resolve("lib"))).isEqualTo(bundle.resolve("lib"));
    }

    @Test
    void containerdThatDoesNotRunIsReportedWithTheFix() throws IOException {
        Files.writeString(bundle.resolve("bin/containerd"), "#!/bin/sh\nexit 1");

        assertThatThrownBy(programs(false)::containerd)
                .hasMessageContaining("does not run")
                .hasMessageContaining("install Kvorum again");
    }

    @Test
    void dockerDoesNotReplaceTheBundledRuntimeButTheHostsNetworkToolsAreUsed() throws IOException {
        provide(host.resolve("usr/bin"), RUNTIME + " runc nft", "1.6.20");
        provide(host.resolve("opt/cni/bin"), CNI, "");
        var programs = new NodePrograms(host, bundle, NodePrograms.Bundled.RUNTIME);

        assertThat(List.of(
                        programs.containerd().containerd(),
                        programs.containerd().cniPlugins()))
                .allMatch(programs::isBundled);
        assertThat(programs.tools()).contains(bundle.resolve("bin/runc"), host.resolve("usr/bin/nft"));
    }

    @Test
    void pluginsThatNeedANewerGlibcAreStartedByWrappers() throws IOException {
        Files.writeString(bundle.resolve("cni/loopback"), "#!/bin/sh\nexit 1");

        assertThat(programs(true).containerd().cniPlugins()).isEqualTo(bundle.resolve("cni-wrappers"));
    }

    @Test
    void removalOfALinkedProgramIsFoundOnce() throws IOException {
        provide(host.resolve("usr/bin"), "runc", "");
        var paths = new NodePaths(host.resolve("agent"), host, host.resolve("run"), host, host);
        programs(false).linkInto(paths.run(), programs(false).containerd());
        var links = new ProgramLinks(paths);
        assertThat(links.findRemoved()).isEmpty();

        Files.delete(host.resolve("usr/bin/runc"));

        assertThat(links.findRemoved()).contains(paths.programs().resolve("runc"));
        assertThat(List.of(links.findRemoved(), links.findRemoved())).containsOnly(Optional.empty());
    }

    @Test
    void busyBoxAppletsOfTheHostAreNotUsed() throws IOException {
        provide(host.resolve("bin"), "busybox", "");
        Files.createSymbolicLink(host.resolve("bin/ip"), Path.of("busybox"));

        assertThat(programs(false).tools()).contains(bundle.resolve("bin/ip"));
    }
}
