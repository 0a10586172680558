package io.kvorum.kubelet.containerd;

import io.kvorum.files.Directories;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Removes the processes, networks and mounts of containers that containerd has lost with its database. They would otherwise run beside
 * their replacements, on the same volumes. Used only while containerd is not running.
 */
final class OrphanedContainers {
    /** The directory of the running containers, in containerd's state directory. */
    static final String BUNDLES = "io.containerd.runtime.v2.task/k8s.io";

    private static final Logger LOG = LoggerFactory.getLogger(OrphanedContainers.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    /** The default grace period of a pod. */
    private static final Duration GRACE = Duration.ofSeconds(30);

    private final ContainerdSettings settings;
    private final Path bundles;
    private final Path cniResults;

    OrphanedContainers(ContainerdSettings settings, Path cniState) {
        this.settings = settings;
        this.bundles = settings.paths().containerdRun().resolve(BUNDLES);
        this.cniResults = cniState.resolve("results");
    }

    void remove() {
        try {
            List<String> ids = Directories.names(bundles);
            stop(ids);
            for (String id : ids) {
                removeNetwork(id);
                unmount(settings.paths().containerdRun().resolve("io.containerd.grpc.v1.cri/sandboxes/" + id + "/shm"));
                // containerd deletes the bundle when it starts.
                unmount(bundles.resolve(id).resolve("rootfs"));
            }
            unmountImageVolumes();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Their layers are about to be deleted. The kubelet mounts them again for the new sandboxes. */
    private void unmountImageVolumes() throws IOException {
        for (String pod : Directories.names(settings.paths().pods())) {
            Path volumes = settings.paths().volumes(pod, "image");
            Directories.names(volumes).forEach(name -> unmount(volumes.resolve(name)));
        }
    }

    /** Every process of a container descends from the shim that has its sandbox's ID as an argument. */
    private static void stop(List<String> ids) {
        List<ProcessHandle> shims = ProcessHandle.allProcesses()
                .filter(process -> isShim(process, ids))
                .toList();
        List<ProcessHandle> containers =
                shims.stream().flatMap(ProcessHandle::children).toList();
        containers.forEach(ProcessHandle::destroy);
        awaitExit(containers);
        List<ProcessHandle> remaining =
                shims.stream().flatMap(ProcessHandle::descendants).toList();
        remaining.forEach(ProcessHandle::destroyForcibly);
        awaitExit(remaining);
        shims.forEach(ProcessHandle::destroyForcibly);
    }

    private static boolean isShim(ProcessHandle process, List<String> ids) {
        String command = process.info().commandLine().orElse("");
        return command.contains("containerd-shim") && ids.stream().anyMatch(id -> command.contains(" -id " + id + " "));
    }

    private static void awaitExit(List<ProcessHandle> processes) {
        CompletableFuture.allOf(processes.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, GRACE.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    private void removeNetwork(String id) {
        try {
            for (String name : Directories.names(cniResults)) {
                if (name.contains("-" + id + "-")) {
                    detach(id, JSON.readTree(Files.readAllBytes(cniResults.resolve(name))));
                    Files.delete(cniResults.resolve(name));
                }
            }
            JsonNode spec = JSON.readTree(Files.readAllBytes(bundles.resolve(id).resolve("config.json")));
            for (JsonNode namespace : spec.at("/linux/namespaces")) {
                String path = namespace.path("path").asString("");
                if (path.contains("/netns/cni-")) {
                    unmount(Path.of(path));
                    Files.deleteIfExists(Path.of(path));
                }
            }
        } catch (IOException | JacksonException | IllegalArgumentException | CommandFailed failure) {
            LOG.atWarn()
                    .addKeyValue("container", id)
                    .addKeyValue("reason", failure.getMessage())
                    .log(
                            "failed to remove the network of a lost container; reboot the host if its host ports do not work");
        }
    }

    /** Runs the CNI operation DEL with the cached configuration, which releases the address and the host ports. */
    private void detach(String id, JsonNode cached) {
        JsonNode network =
                JSON.readTree(Base64.getDecoder().decode(cached.path("config").asString("")));
        Path plugins = settings.cni().plugins();
        for (JsonNode plugin : List.copyOf(network.path("plugins").values()).reversed()) {
            if (plugin instanceof ObjectNode input) {
                input.set("name", network.get("name"));
                input.set("cniVersion", network.get("cniVersion"));
                input.set("runtimeConfig", cached.get("capabilityArgs"));
                List<String> words = List.of(
                        "env",
                        "CNI_COMMAND=DEL",
                        "CNI_CONTAINERID=" + id,
                        "CNI_IFNAME=" + cached.path("ifName").asString(""),
                        "CNI_PATH=" + plugins,
                        plugins.resolve(input.path("type").asString("")).toString());
                new Command(words, input.toString(), DEADLINE).runOrThrow();
            }
        }
    }

    /** Ignores the exit status, because the path need not be mounted. */
    private static void unmount(Path path) {
        if (Files.exists(path)) {
            Command.of(DEADLINE, "umount", "-l", path.toString()).run();
        }
    }
}
