package io.kvorum.backups.node;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Finds the directories and files of a host in which a pod may keep data. No backup saves them. Pure. */
final class HostPaths {
    private static final Set<String> SPECIAL_FILES = Set.of("Socket", "CharDevice", "BlockDevice");
    /** No application keeps its data in these. */
    private static final Pattern SYSTEM =
            Pattern.compile("/|.*[.]sock(et)?|/etc/(localtime|timezone|hosts|machine-id|resolv[.]conf)"
                    + "|/(dev|proc|sys|run|var/run|(usr/)?lib/modules|var/lib/kubelet|tmp/[.]X11-unix)(/.*)?");
    /** The agents of a node, such as log shippers and network plugins, work in these. */
    private static final Pattern OF_NODE_AGENTS = Pattern.compile(
            "/var(/lib)?"
                    + "|/(etc|boot|usr|lib|lib64|bin|sbin|tmp|opt/cni|var/log|var/lib/(rancher|cni|calico|cilium|containerd|docker))(/.*)?");

    private static final int MAX_PER_POD = 10;
    private static final int MAX_PATH_CHARS = 200;

    private HostPaths() {}

    /** Returns the writable ones, as in {@code shop/till (hostPath /data)}. The name is the same for all pods of a workload. */
    static List<String> of(JsonNode pod) {
        JsonNode metadata = pod.path("metadata");
        if (metadata.path("annotations").path(LocalVolume.BACKUP).asString("").equals("false")) {
            return List.of();
        }
        JsonNode owner = metadata.at("/ownerReferences/0");
        boolean isNodeAgent =
                List.of("DaemonSet", "Node").contains(owner.path("kind").asString(""))
                        || metadata.path("namespace").asString("").equals("kube-system");
        return pod.at("/spec/volumes")
                .valueStream()
                .filter(volume -> volume.has("hostPath")
                        && !SPECIAL_FILES.contains(volume.at("/hostPath/type").asString(""))
                        && isWritable(pod, volume.path("name").asString("")))
                .map(volume -> volume.at("/hostPath/path")
                        .asString("")
                        .replaceAll("/+", "/")
                        .replaceFirst("(?<=.)/$", ""))
                .filter(path -> !SYSTEM.matcher(path).matches()
                        && !(isNodeAgent && OF_NODE_AGENTS.matcher(path).matches()))
                .limit(MAX_PER_POD)
                .map(path -> "%s/%s (hostPath %s)"
                        .formatted(
                                metadata.path("namespace").asString(""),
                                workload(metadata, owner),
                                path.substring(0, Math.min(path.length(), MAX_PATH_CHARS))
                                        .replaceAll("\\p{Cc}", "?")))
                .toList();
    }

    private static boolean isWritable(JsonNode pod, String volume) {
        return Stream.of("/spec/containers", "/spec/initContainers")
                .flatMap(containers -> pod.at(containers).valueStream())
                .flatMap(container -> container.path("volumeMounts").valueStream())
                .anyMatch(mount -> mount.path("name").asString("").equals(volume)
                        && !mount.path("readOnly").asBoolean(false));
    }

    private static String workload(JsonNode metadata, JsonNode owner) {
        String name = owner.path("name").asString("");
        String hash = "-" + metadata.at("/labels/pod-template-hash").asString("");
        return switch (owner.path("kind").asString("")) {
            case "ReplicaSet" -> name.endsWith(hash) ? name.substring(0, name.length() - hash.length()) : name;
            case "Job" -> name.replaceFirst("-[0-9]{8,}$", "");
            case "DaemonSet", "StatefulSet" -> name;
            default -> metadata.path("name").asString("");
        };
    }
}
