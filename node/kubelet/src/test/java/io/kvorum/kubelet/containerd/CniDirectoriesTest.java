package io.kvorum.kubelet.containerd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CniDirectoriesTest {
    @TempDir
    private Path directory;

    @Test
    void installedCniGetsTheBasicPluginsAndKeepsItsOwn() throws IOException {
        Path debian = Files.createDirectory(directory.resolve("debian"));
        for (String name : List.of("loopback", "bridge", "host-local", "portmap", "dhcp")) {
            Files.writeString(debian.resolve(name), "Debian's");
        }
        var cni = new CniDirectories(directory.resolve("net.d"), directory.resolve("opt/cni/bin"));
        Files.createDirectories(cni.plugins());
        Files.writeString(cni.plugins().resolve("host-local"), "Calico's");

        cni.provideBasicPlugins(debian);

        assertThat(cni.plugins().resolve("loopback")).hasContent("Debian's");
        assertThat(cni.plugins().resolve("host-local")).hasContent("Calico's");
        assertThat(cni.plugins()).isDirectoryNotContaining("glob:**dhcp");
    }

    /** Such as Multus, as K3s's documentation installs it. */
    @Test
    void anAddedPluginIsKeptAlongsideTheHostsPlugins() throws IOException {
        Path debian = Files.createDirectory(directory.resolve("debian"));
        Files.writeString(debian.resolve("bridge"), "Debian's");
        Files.writeString(debian.resolve("dhcp"), "Debian's");
        var cni = new CniDirectories(directory.resolve("net.d"), directory.resolve("data/cni"));
        Files.createDirectories(cni.plugins());
        Files.writeString(cni.plugins().resolve("multus"), "its own");
        Files.createSymbolicLink(cni.plugins().resolve("bridge"), directory.resolve("k3s"));

        cni.linkPlugins(debian);
        cni.linkPlugins(debian);

        assertThat(cni.plugins().resolve("bridge")).hasContent("Debian's");
        assertThat(cni.plugins().resolve("dhcp")).hasContent("Debian's");
        assertThat(cni.plugins().resolve("multus")).hasContent("its own");
    }
}
