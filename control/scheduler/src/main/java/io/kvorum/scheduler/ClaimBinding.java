package io.kvorum.scheduler;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.client.volume.VolumeMatch;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sets the selected node on a pod's unbound claims and waits until they have volumes. Create it before the informers start. Thread-safe. */
final class ClaimBinding {
    /** Matches upstream's bindTimeoutSeconds. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** The pod must be scheduled again. */
    static final class Unbound extends RuntimeException {
        private static final long serialVersionUID = 1;

        Unbound(String why) {
            this("VolumeBinding", "binding volumes: " + why);
        }

        Unbound(String plugin, String why) {
            super("running PreBind plugin \"%s\": %s".formatted(plugin, why));
        }
    }

    private final ObjectApi api;
    private final Informer<Pod> pods;
    private final Informer<PersistentVolumeClaim> claims;
    private final Informer<PersistentVolume> volumes;
    private final Informer<Node> nodes;
    /** The threads that wait, by the key of their pod and by that of their claim. */
    private final Map<ObjectKey, Set<Semaphore>> waiters = new ConcurrentHashMap<>();

    ClaimBinding(ObjectApi api, Informers informers) {
        this.api = api;
        this.pods = informers.of(Pod.class).onChange(this::changed);
        this.claims = informers.of(PersistentVolumeClaim.class).onChange(this::changed);
        this.volumes = informers.of(PersistentVolume.class);
        this.nodes = informers.of(Node.class);
    }

    private void changed(@Nullable HasMetadata before, @Nullable HasMetadata after) {
        if (!waiters.isEmpty()) {
            waiters.getOrDefault(ObjectKey.of(after == null ? Objects.requireNonNull(before) : after), Set.of())
                    .forEach(Semaphore::release);
        }
    }

    /** Sets the selected node on the unbound claims, and returns each claim's resulting resourceVersion. */
    Map<ObjectKey, Long> select(List<ObjectKey> keys, String node) {
        Map<ObjectKey, Long> selected = new LinkedHashMap<>();
        for (ObjectKey key : keys) {
            if (claims.find(key).filter(claim -> !VolumeMatch.hasVolume(claim)).isPresent()) {
                selected.put(key, select(key, node));
            }
        }
        return selected;
    }

    /** @throws Unbound if the pod or a claim is deleted, or provisioning fails or times out */
    void await(Pod pod, Map<ObjectKey, Long> selected) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        for (Map.Entry<ObjectKey, Long> each : selected.entrySet()) {
            Semaphore changes = new Semaphore(0);
            List<ObjectKey> keys = List.of(ObjectKey.of(pod), each.getKey());
            keys.forEach(key -> register(key, changes));
            try {
                while (!hasVolume(pod, each.getKey(), each.getValue())) {
                    if (deadline - System.nanoTime() <= 0
                            || !changes.tryAcquire(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                        throw new Unbound("timed out waiting for the condition");
                    }
                }
            } finally {
                keys.forEach(key ->
                        waiters.computeIfPresent(key, (_, all) -> all.remove(changes) && all.isEmpty() ? null : all));
            }
        }
    }

    private void register(ObjectKey key, Semaphore changes) {
        waiters.compute(key, (_, before) -> {
            Set<Semaphore> all = before == null ? ConcurrentHashMap.newKeySet() : before;
            all.add(changes);
            return all;
        });
    }

    /** @throws Unbound if the volume is on another node, because another pod with the same claim was scheduled first */
    void rejectIfUnreachable(List<ObjectKey> keys, String node) {
        Optional<Node> there = nodes.find(ObjectKey.ofCluster(node));
        for (ObjectKey key : keys) {
            Optional<PersistentVolume> volume =
                    claims.find(key).filter(VolumeMatch::hasVolume).flatMap(this::volumeOf);
            if (volume.isPresent() && there.isPresent() && !VolumeMatch.isReachable(volume.get(), there.get())) {
                throw new Unbound("node(s) didn't match PersistentVolume's node affinity");
            }
        }
    }

    /** Returns the claim's volume, which the informer may not have yet if the volume is new. */
    private Optional<PersistentVolume> volumeOf(PersistentVolumeClaim claim) {
        ObjectKey key = ObjectKey.ofCluster(claim.getSpec().getVolumeName());
        return volumes.find(key)
                .filter(volume -> volume.getSpec().getClaimRef() != null && VolumeMatch.isFor(volume, claim))
                .or(() -> api.find(PersistentVolume.class, key));
    }

    private long select(ObjectKey key, String node) {
        return api.change(PersistentVolumeClaim.class, key, claim -> selected(claim, node))
                .map(ClaimBinding::version)
                .orElseThrow(() -> gone(key));
    }

    private static PersistentVolumeClaim selected(PersistentVolumeClaim claim, String node) {
        if (VolumeMatch.hasVolume(claim)) {
            return claim;
        }
        Optional<String> before = VolumeAnnotations.of(claim, VolumeAnnotations.SELECTED_NODE);
        if (before.filter(other -> !other.equals(node)).isPresent()) {
            throw new Unbound("PVC \"%s\" is being provisioned on node %s"
                    .formatted(claim.getMetadata().getName(), before.get()));
        }
        return new PersistentVolumeClaimBuilder(claim)
                .editMetadata()
                .addToAnnotations(VolumeAnnotations.SELECTED_NODE, node)
                .endMetadata()
                .build();
    }

    private static Unbound gone(ObjectKey key) {
        return new Unbound("persistentvolumeclaim \"%s\" not found".formatted(key.name()));
    }

    private boolean hasVolume(Pod pod, ObjectKey key, long selectedAt) {
        PersistentVolumeClaim claim = claims.find(key).orElseThrow(() -> gone(key));
        if (VolumeMatch.hasVolume(claim)) {
            return true;
        }
        if (version(claim) > selectedAt
                && VolumeAnnotations.of(claim, VolumeAnnotations.SELECTED_NODE).isEmpty()) {
            throw new Unbound("provisioning failed for PVC \"%s\"".formatted(key.name()));
        }
        if (pods.find(ObjectKey.of(pod)).filter(PodState::isActive).isEmpty()) {
            throw new Unbound("the pod was deleted");
        }
        return false;
    }

    private static long version(PersistentVolumeClaim claim) {
        return Long.parseLong(claim.getMetadata().getResourceVersion());
    }
}
