package io.kvorum.kubelet.manifest;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.kubelet.pod.PodStatusSink;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the static pods of the manifest paths as long as their files exist, regardless of the API server, and maintains their mirror
 * pods. One thread calls {@link #scan}; status updates are thread-safe.
 */
public final class StaticPods implements PodStatusSink {
    private static final Logger LOG = LoggerFactory.getLogger(StaticPods.class);

    /** The callbacks for added and removed pods. */
    public record Runner(Consumer<Pod> set, Consumer<Pod> delete) {}

    private final List<Path> paths;
    private final String nodeName;
    private final ObjectApi api;
    private final PodStatusSink sink;
    private final Runner runner;
    private final InstantSource clock;
    /** The static pods by UID. A pod is replaced as a whole when its status changes. */
    private final Map<String, Pod> pods = new ConcurrentHashMap<>();

    private Map<Path, Pod> manifests = Map.of();
    /** The paths that have given no pod since the kubelet started, because they are unreadable or invalid. */
    private final Set<Path> unread = new HashSet<>();

    private volatile boolean hasUnreadManifests = true;
    private String lastWarning = "";

    /** {@code sink} receives the statuses of mirror pods and of all pods that are not static. */
    public StaticPods(
            List<Path> paths, String nodeName, ObjectApi api, PodStatusSink sink, Runner runner, InstantSource clock) {
        this.paths = paths;
        this.nodeName = nodeName;
        this.api = api;
        this.sink = sink;
        this.runner = runner;
        this.clock = clock;
    }

    /** Returns true if the pod is a mirror pod. */
    public static boolean isMirror(Pod pod) {
        return StaticPod.isMirror(pod);
    }

    /** Returns true if a pod with this UID may belong to a manifest that could not be read yet, and so may not be an orphan. */
    public boolean mayBeUnread(String uid) {
        return hasUnreadManifests && StaticPod.isUid(uid);
    }

    /** Starts the pods of new manifests and terminates those of removed ones. Returns false after an I/O error. */
    public boolean scan() {
        Map<Path, Pod> found = new LinkedHashMap<>();
        boolean isComplete = true;
        unread.clear();
        for (Path path : paths) {
            isComplete &= read(path, found);
        }
        manifests = found;
        Map<String, Pod> wanted = podsByUid();
        wanted.forEach((uid, pod) -> {
            if (pods.putIfAbsent(uid, pod) == null) {
                runner.set().accept(pod);
            }
        });
        pods.values().stream()
                .filter(pod -> !wanted.containsKey(pod.getMetadata().getUid()))
                .forEach(gone -> {
                    pods.remove(gone.getMetadata().getUid());
                    runner.delete().accept(gone);
                });
        hasUnreadManifests = !unread.isEmpty(); // only now that the pods have workers
        return isComplete;
    }

    /** Returns the pods by UID. Of two manifests for one pod, the first applies. */
    private Map<String, Pod> podsByUid() {
        Map<String, Pod> found = new TreeMap<>();
        Set<ObjectKey> names = new HashSet<>();
        for (Pod pod : manifests.values()) {
            if (names.add(ObjectKey.of(pod))) {
                found.put(pod.getMetadata().getUid(), pod);
            }
        }
        return found;
    }

    /** Adds the pods of a file or of a configured directory. After an I/O error, adds those of the last scan and returns false. */
    private boolean read(Path path, Map<Path, Pod> found) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
            if (attributes.isRegularFile()) {
                // A file that is being rewritten is often invalid for a moment.
                parse(path)
                        .or(() -> Optional.ofNullable(manifests.get(path)))
                        .ifPresentOrElse(pod -> found.put(path, pod), () -> unread.add(path));
            }
            return !attributes.isDirectory() || !paths.contains(path) || readDirectory(path, found);
        } catch (NoSuchFileException removed) {
            return true;
        } catch (IOException | UncheckedIOException failure) {
            warn(path, failure);
            if (!manifests.containsKey(path)) {
                unread.add(path);
            }
            manifests.forEach((file, pod) -> {
                if (file.startsWith(path)) {
                    found.put(file, pod);
                }
            });
            return false;
        }
    }

    private boolean readDirectory(Path directory, Map<Path, Pod> found) throws IOException {
        boolean isComplete = true;
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(StaticPods::isManifest).sorted().toList()) {
                isComplete &= read(file, found);
            }
        }
        return isComplete;
    }

    private static boolean isManifest(Path file) {
        String name = file.getFileName().toString();
        return !name.startsWith(".") && Stream.of(".yaml", ".yml", ".json").anyMatch(name::endsWith);
    }

    private Optional<Pod> parse(Path file) throws IOException {
        try {
            String text = Files.readString(file);
            Pod written = api.client().getKubernetesSerialization().unmarshal(text, Pod.class);
            return Optional.of(StaticPod.of(written, file.getFileName().toString(), text, nodeName, clock.instant()));
        } catch (CharacterCodingException | RuntimeException failure) {
            warn(file, failure);
            return Optional.empty();
        }
    }

    /** Logs each problem once, not at every scan. */
    private void warn(Path file, Exception why) {
        String text = file + ": " + why.getMessage();
        if (!text.equals(lastWarning)) {
            lastWarning = text;
            LOG.atWarn()
                    .addKeyValue("file", file)
                    .addKeyValue("why", why.getMessage())
                    .log("failed to read a static pod manifest");
        }
    }

    /** Reconciles this node's mirror pods with its static pods. */
    public void mirror(List<Pod> known) {
        for (Pod pod : known) {
            if (StaticPod.isMirror(pod) && pods.values().stream().noneMatch(each -> StaticPod.isMirrorOf(pod, each))) {
                api.deleteNow(pod);
            }
        }
        for (Pod pod : pods.values()) {
            if (known.stream().noneMatch(each -> ObjectKey.of(each).equals(ObjectKey.of(pod)))) {
                makeMirror(pod);
            }
        }
    }

    private void makeMirror(Pod pod) {
        Optional<Node> node = api.find(Node.class, ObjectKey.ofCluster(nodeName));
        if (node.isPresent() && api.createIfAbsent(StaticPod.mirrorOf(pod, node.get())) && pod.getStatus() != null) {
            publish(pod, pod.getStatus());
        }
    }

    @Override
    public void publish(Pod pod, PodStatus status) {
        if (!StaticPod.is(pod)) {
            sink.publish(pod, status);
            return;
        }
        Pod current = new PodBuilder(pod).withStatus(status).build();
        Pod before = pods.replace(pod.getMetadata().getUid(), current);
        if (before != null && !status.equals(before.getStatus())) {
            runner.set().accept(current);
        }
        api.find(Pod.class, ObjectKey.of(pod))
                .filter(mirror -> StaticPod.isMirrorOf(mirror, pod))
                .ifPresent(mirror -> sink.publish(mirror, status));
    }

    @Override
    public void delete(Pod pod) {
        if (!StaticPod.is(pod)) {
            sink.delete(pod);
        }
    }
}
