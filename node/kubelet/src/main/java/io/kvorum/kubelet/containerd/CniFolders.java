package io.kvorum.kubelet.containerd;

import io.kvorum.files.AtomicFile;
import io.kvorum.kubelet.config.NodePaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Where containerd finds the pods' network: its configuration and the plugins that it names. */
public record CniFolders(Path configurations, Path plugins) {
    private static final Logger LOG = LoggerFactory.getLogger(CniFolders.class);

    /** Where those who install a network put theirs, and where containerd looks by default. */
    public static final CniFolders USUAL = new CniFolders(Path.of("/etc/cni/net.d"), Path.of("/opt/cni/bin"));

    /** containerd itself needs the first; networks build on the others without bringing them. */
    private static final List<String> BASIC = List.of("loopback", "bridge", "host-local", "portmap");

    public static CniFolders of(PodNetwork network, NodePaths paths) {
        return switch (network) {
            case BUILT_IN -> new CniFolders(paths.cniConfig(), paths.cniPlugins());
            case INSTALLED -> USUAL;
        };
    }

    /**
     * Links to all plugins of that folder of the machine, beside those that others put here. K3s's links are replaced: they lead
     * to its program.
     */
    void linkPlugins(Path source) throws IOException {
        Files.createDirectories(plugins);
        try (Stream<Path> all = Files.list(source)) {
            for (Path plugin : all.toList()) {
                Path link = plugins.resolve(source.relativize(plugin));
                if (Files.isSymbolicLink(link) && !Files.readSymbolicLink(link).equals(plugin)) {
                    Files.delete(link);
                }
                if (Files.notExists(link, LinkOption.NOFOLLOW_LINKS)) {
                    Files.createSymbolicLink(link, plugin);
                }
            }
        }
    }

    /** Copies the basic plugins that are missing from this folder of the machine. */
    void provideBasicPlugins(Path source) {
        if (plugins.equals(source)) {
            return;
        }
        try {
            Files.createDirectories(plugins);
            for (String name : BASIC) {
                Path plugin = plugins.resolve(name);
                if (!Files.exists(plugin)) {
                    Path fresh = plugins.resolve("." + name + ".new");
                    Files.copy(
                            source.resolve(name),
                            fresh,
                            StandardCopyOption.REPLACE_EXISTING,
                            StandardCopyOption.COPY_ATTRIBUTES);
                    AtomicFile.publish(fresh, plugin);
                }
            }
        } catch (IOException failure) {
            LOG.atWarn()
                    .addKeyValue("folder", plugins)
                    .addKeyValue("why", failure.toString())
                    .log("failed to copy the basic CNI plugins; the network add-on must install them");
        }
    }
}
