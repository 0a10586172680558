package io.kvorum.kubelet.containerd;

import io.kvorum.cri.CriClient;
import io.kvorum.cri.CriException;
import io.kvorum.cri.runtime.PodSandbox;
import io.kvorum.files.AtomicFile;
import io.kvorum.files.FileDamage;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.pod.runtime.PodLabels;
import io.kvorum.nodestate.NodeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prepares the node for a container runtime that the administrator runs, and removes the node's pods from one that it leaves. Stateless. */
public final class ExternalRuntime {
    private static final Logger LOG = LoggerFactory.getLogger(ExternalRuntime.class);
    /** The default grace period of a pod. */
    private static final Duration GRACE = Duration.ofSeconds(30);

    private ExternalRuntime() {}

    /** Provides the CNI plugins and the node's tools, and points crictl to the runtime. The runtime's configuration is not changed. */
    public static void prepare(RuntimeEndpoints endpoints, ContainerdSettings settings, NodePrograms programs) {
        NodePaths paths = settings.paths();
        Path socket = endpoints.runtime().orElseThrow();
        try {
            Files.createDirectories(paths.containerdRoot()); // The kubelet measures its file system.
            Files.createDirectories(settings.cni().configurations());
            programs.linkInto(paths.run(), settings.programs());
            settings.cni().install(settings.programs().cniPlugins());
            if (Files.notExists(record(paths)) || FileDamage.read(paths.crictlConfig()).length == 0) {
                String images = endpoints
                        .images()
                        .map("image-endpoint: unix://%s\n"::formatted)
                        .orElse("");
                AtomicFile.write(
                        paths.crictlConfig(), "runtime-endpoint: unix://" + socket + "\n" + images, "rw-r--r--");
            }
            AtomicFile.write(record(paths), socket.toString(), "rw-r--r--");
        } catch (IOException | UncheckedIOException failure) {
            throw new ContainerdUnavailable(
                    "failed to prepare the node for the runtime at %s: %s".formatted(socket, failure), failure);
        }
        LOG.atInfo().addKeyValue("file", socket).log("using an external container runtime");
    }

    /**
     * Removes the node's pods from the external runtime of the previous start, unless the node still uses it.
     *
     * @throws ContainerdUnavailable if they may still run, because two copies of a pod would write to the same volumes
     */
    public static void leavePrevious(RuntimeEndpoints endpoints, NodePaths paths) {
        Optional<Path> previous = FileDamage.text(record(paths))
                .filter(text -> text.startsWith("/"))
                .map(Path::of);
        if (previous.isEmpty() || previous.equals(endpoints.runtime())) {
            return;
        }
        try (var cri = new CriClient(previous.get())) {
            for (PodSandbox sandbox : cri.listPodSandboxes(Map.of())) {
                String uid = sandbox.getMetadata().getUid();
                if (!uid.isEmpty() && Files.isDirectory(paths.pod(uid))) {
                    cri.listContainers(Map.of(PodLabels.POD_UID, uid))
                            .forEach(container -> cri.stopContainer(container.getId(), GRACE));
                    cri.stopPodSandbox(sandbox.getId());
                    cri.removePodSandbox(sandbox.getId());
                }
            }
        } catch (CriException failure) {
            if (Files.exists(usedMarker(paths))) {
                throw new ContainerdUnavailable(
                        "failed to stop the pods in the previous runtime at %s: %s; start that runtime, or reboot the host"
                                .formatted(previous.get(), failure.reason()),
                        failure);
            }
        }
        AtomicFile.delete(paths.crictlConfig());
        AtomicFile.delete(paths.run().resolve(ImageArchives.RECORD));
        AtomicFile.delete(usedMarker(paths));
        AtomicFile.delete(record(paths));
    }

    /** Records until the next boot that the runtime may run this node's pods. */
    public static void markUsed(NodePaths paths) {
        AtomicFile.write(usedMarker(paths), "", "rw-------");
    }

    private static Path usedMarker(NodePaths paths) {
        return paths.run().resolve("external-runtime-used");
    }

    private static Path record(NodePaths paths) {
        return NodeFile.EXTERNAL_RUNTIME.inAgent(paths.agent());
    }
}
