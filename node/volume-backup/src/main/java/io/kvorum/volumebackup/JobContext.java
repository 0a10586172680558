package io.kvorum.volumebackup;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.volume.PodClaims;
import io.kvorum.cri.runtime.PodSandbox;
import io.kvorum.kubelet.VolumeHost;
import io.kvorum.kubelet.pod.runtime.PodLabels;
import io.kvorum.kubelet.volume.LocalPathDirectory;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.Restic;
import io.kvorum.restic.job.NodeJob;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** The volumes of a running job, with their repositories and pods. */
record JobContext(VolumeHost host, Map<NodeJob.Item, Restic> repositories, Consumer<String> progress) {
    List<NodeJob.Item> items() {
        return List.copyOf(repositories.keySet());
    }

    Restic restic(NodeJob.Item item) {
        return Objects.requireNonNull(repositories.get(item));
    }

    Path directory(NodeJob.Item item) throws IOException {
        return locate(item).path();
    }

    /** An administrator has chosen the path of a static volume, so it may be anywhere. */
    LocalPathDirectory locate(NodeJob.Item item) throws IOException {
        Path path = Path.of(item.volume().path());
        if (!item.volume().isStatic()) {
            return host.roots().locate(path);
        }
        Path real = Files.exists(path) ? path.toRealPath() : path.normalize();
        return new LocalPathDirectory(
                Optional.ofNullable(real.getParent())
                        .orElseThrow(() -> new BackupFailed("the root directory is not a volume")),
                real);
    }

    PositionFile position(NodeJob.Item item) throws IOException {
        return PositionFile.of(
                item.volume().isStatic()
                        ? host.roots().standard()
                        : locate(item).root(),
                item.volume().name());
    }

    /** Returns the pods on this node that use one of the volumes and have not finished. */
    List<Pod> podsOf(Collection<NodeJob.Item> items) {
        Set<ObjectKey> claims = items.stream()
                .map(item ->
                        new ObjectKey(item.volume().namespace(), item.volume().claim()))
                .collect(Collectors.toSet());
        return host.pods().get().orElseThrow().stream()
                .filter(pod -> !PodState.isFinished(pod) && !Collections.disjoint(PodClaims.of(pod), claims))
                .sorted(Comparator.comparing(ObjectKey::of))
                .toList();
    }

    List<String> sandboxesOf(Pod pod) {
        return host
                .cri()
                .listPodSandboxes(Map.of(PodLabels.POD_UID, pod.getMetadata().getUid()))
                .stream()
                .map(PodSandbox::getId)
                .toList();
    }

    List<List<NodeJob.Item>> groups() {
        return groups(
                items(),
                item -> podsOf(List.of(item)).stream()
                        .map(pod -> pod.getMetadata().getUid())
                        .toList());
    }

    /** Returns the groups of volumes that are connected through their pods. */
    static <T> List<List<T>> groups(List<T> volumes, Function<T, List<String>> podsOf) {
        record Group<T>(List<T> volumes, Set<String> pods) {}
        List<Group<T>> groups = new ArrayList<>();
        for (T volume : volumes) {
            var merged = new Group<T>(new ArrayList<>(), new HashSet<>(podsOf.apply(volume)));
            for (Group<T> other : List.copyOf(groups)) {
                if (!Collections.disjoint(other.pods(), merged.pods())) {
                    groups.remove(other);
                    merged.volumes().addAll(other.volumes());
                    merged.pods().addAll(other.pods());
                }
            }
            merged.volumes().add(volume);
            groups.add(merged);
        }
        return groups.stream().map(Group::volumes).toList();
    }

    /** Returns a listener that reports restic's progress. */
    Consumer<JsonNode> reporter(String action, NodeJob.Item item) {
        return message -> {
            long bytes = message.path("bytes_done").asLong(0)
                    + message.path("bytes_restored").asLong(0);
            if (bytes >= 1 << 20) {
                progress.accept("%s %s (%d MiB)".formatted(action, item.volume().claimKey(), bytes >> 20));
            }
        };
    }
}
