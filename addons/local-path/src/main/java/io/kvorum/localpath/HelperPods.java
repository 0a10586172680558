package io.kvorum.localpath;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.PodState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Runs the {@code setup} and {@code teardown} scripts of the ConfigMap in a pod on the volume's node, as K3s's provisioner does.
 * Thread-safe; a failure is thrown.
 */
final class HelperPods {
    /** Has BusyBox, and is bundled with every node, so that volumes need no registry. */
    private static final String IMAGE = "rancher/k3s:v1.28.5-k3s1";

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /** A key of the ConfigMap. */
    enum Script {
        SETUP("setup", "create", Set.of("mkdir -m 0777 -p $VOL_DIR", "chmod 700 $VOL_DIR/..", "chmod 701 $VOL_DIR/..")),
        TEARDOWN("teardown", "delete", Set.of("rm -rf $VOL_DIR"));

        private final String key;
        private final String action;
        /** The commands that the node runs without a helper pod. */
        private final Set<String> builtInCommands;

        Script(String key, String action, Set<String> builtInCommands) {
            this.key = key;
            this.action = action;
            this.builtInCommands = builtInCommands;
        }

        boolean isCustom(String text) {
            List<String> commands = text.lines()
                    .map(line -> line.strip().replaceAll("[\"{}]", ""))
                    .filter(line -> !line.isEmpty() && !line.startsWith("#") && !line.matches("set -[eu]+"))
                    .toList();
            // a teardown without commands keeps the data
            return commands.isEmpty() ? this == TEARDOWN : !builtInCommands.containsAll(commands);
        }
    }

    /** The directory that a script runs for. */
    record Target(String volume, String node, VolumeDirectory place, long bytes, boolean isOnShare) {}

    private final ObjectApi api;

    HelperPods(ObjectApi api) {
        this.api = api;
    }

    boolean isCustom(Script script) {
        String text = data().get(script.key);
        return text != null && script.isCustom(text);
    }

    void setUp(Target target) {
        api.delete(run(pod(Script.SETUP, target)), ObjectApi.Dependents.BACKGROUND);
    }

    /**
     * Runs the teardown script in a helper pod. The pod remains until the volume is gone, so that a retry does not repeat a script that
     * has succeeded.
     */
    void tearDown(Target target, PersistentVolume volume) {
        ObjectNode pod = pod(Script.TEARDOWN, target);
        pod.withObject("/metadata")
                .putArray("ownerReferences")
                .addObject()
                .put("apiVersion", "v1")
                .put("kind", "PersistentVolume")
                .put("name", target.volume())
                .put("uid", volume.getMetadata().getUid());
        run(pod);
    }

    private Map<String, String> data() {
        return api.find(ConfigMap.class, StoragePaths.CONFIG)
                .map(ConfigMap::getData)
                .orElse(Map.of());
    }

    private Pod run(ObjectNode manifest) {
        Pod wanted = Json.read(manifest.toString(), Pod.class);
        ObjectKey key = ObjectKey.of(wanted);
        api.createIfAbsent(wanted);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        Pod pod = find(key);
        while (!PodState.isFinished(pod)) {
            if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("the helper pod %s has not finished yet".formatted(key));
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            pod = find(key);
        }
        if (!PodState.phase(pod).equals("Succeeded")) {
            api.deleteNow(pod);
            throw new IllegalStateException("the script in the helper pod %s failed: %s".formatted(key, output(pod)));
        }
        return pod;
    }

    private Pod find(ObjectKey key) {
        return api.find(Pod.class, key)
                .orElseThrow(() -> new IllegalStateException("the helper pod %s was deleted".formatted(key)));
    }

    private static String output(Pod pod) {
        return pod.getStatus().getContainerStatuses().stream()
                .map(ContainerStatus::getState)
                .flatMap(state -> Stream.ofNullable(state.getTerminated()))
                .map(end -> "exit code %d; %s"
                        .formatted(end.getExitCode(), Objects.requireNonNullElse(end.getMessage(), "")))
                .collect(Collectors.joining())
                .strip();
    }

    private ObjectNode pod(Script script, Target target) {
        String template = data().get("helperPod.yaml");
        ObjectNode pod =
                template == null || template.isBlank() ? Json.object() : Json.of(Json.read(template, Pod.class));
        pod.put("apiVersion", "v1").put("kind", "Pod");
        pod.withObject("/metadata")
                .put("namespace", StoragePaths.CONFIG.namespace())
                .put("name", "helper-pod-%s-%s".formatted(script.action, target.volume()));
        ObjectNode spec = pod.withObject("/spec")
                .put("nodeName", target.node())
                .put("restartPolicy", "Never")
                .put("automountServiceAccountToken", false);
        spec.withArray("/tolerations").addObject().put("operator", "Exists");
        spec.withArray("/volumes")
                .addObject()
                .put("name", "data")
                .putObject("hostPath")
                .put("path", target.place().root())
                // the root directory of a shared file system is missing on a node that has not mounted it
                .put("type", target.isOnShare() ? "Directory" : "DirectoryOrCreate");
        spec.withArray("/volumes")
                .addObject()
                .put("name", "script")
                .putObject("configMap")
                .put("name", StoragePaths.CONFIG.name());
        ArrayNode containers = spec.withArray("/containers");
        configure(containers.isEmpty() ? containers.addObject() : (ObjectNode) containers.get(0), script, target);
        return pod;
    }

    private static void configure(ObjectNode container, Script script, Target target) {
        container
                .put("name", container.path("name").asString("helper-pod"))
                .put("image", container.path("image").asString(IMAGE))
                .put("imagePullPolicy", container.path("imagePullPolicy").asString("IfNotPresent"))
                .put("terminationMessagePolicy", "FallbackToLogsOnError");
        container.putArray("command").add("/bin/sh").add("/script/" + script.key);
        String path = target.place().path();
        String bytes = Long.toString(target.bytes());
        List.of("-p", path, "-s", bytes, "-m", "Filesystem", "-a", script.action)
                .forEach(container.putArray("args")::add);
        container.withArray("/env").addObject().put("name", "VOL_DIR").put("value", path);
        container.withArray("/env").addObject().put("name", "VOL_MODE").put("value", "Filesystem");
        container.withArray("/env").addObject().put("name", "VOL_SIZE_BYTES").put("value", bytes);
        container
                .withArray("/volumeMounts")
                .addObject()
                .put("name", "data")
                .put("mountPath", target.place().root());
        container.withArray("/volumeMounts").addObject().put("name", "script").put("mountPath", "/script");
    }
}
