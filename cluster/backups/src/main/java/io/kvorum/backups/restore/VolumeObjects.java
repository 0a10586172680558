package io.kvorum.backups.restore;

import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.node.SiteInventory;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.replication.VolumePaths;
import io.kvorum.restic.BackupFailed;
import io.kvorum.supervisor.ClusterApi;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Changes the API objects of a restored volume. Each method can be repeated after an interruption. Thread-safe. */
record VolumeObjects(ClusterApi api) {
    private static final String VOLUMES = "/api/v1/persistentvolumes";
    private static final String NAMESPACES = "/api/v1/namespaces";
    private static final Duration DELETION_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final int MAX_DIRECTORY_NAME = 255;

    /** Describes a new volume like the saved one, which is reserved for a claim that is missing or not bound. */
    static LocalVolume newVolume(LocalVolume saved, String claim, Optional<ObjectNode> pending) {
        String[] key = claim.split("/", 2);
        String name = "pvc-" + UUID.randomUUID();
        String directory = name + "_" + key[0] + "_" + key[1];
        ObjectNode object = saved.json();
        object.withObjectProperty("metadata")
                .put("name", name)
                .withObjectProperty("annotations")
                .remove("pv.kubernetes.io/bound-by-controller");
        ObjectNode spec = object.withObjectProperty("spec");
        spec.putObject("claimRef").put("namespace", key[0]).put("name", key[1]);
        spec.withObjectProperty(spec.has("local") ? "local" : "hostPath")
                .put(
                        "path",
                        saved.hasCopies()
                                ? VolumePaths.data(name).toString()
                                : Path.of(saved.volume().path())
                                        .resolveSibling(directory.length() > MAX_DIRECTORY_NAME ? name : directory)
                                        .toString());
        pending.ifPresent(existing -> spec.put(
                        "storageClassName",
                        existing.at("/spec/storageClassName").asString(""))
                .set("accessModes", existing.at("/spec/accessModes"))
                .set("capacity", existing.at("/spec/resources/requests")));
        LocalVolume created = LocalVolume.of(object).orElseThrow();
        // An operator would treat a copy with the same labels or annotations as its own.
        return claim.equals(saved.volume().claimKey())
                ? created.withClaim(saved.claimLabels(), saved.claimAnnotations(), false)
                : created;
    }

    Optional<ObjectNode> findClaim(String claim) throws IOException {
        String[] key = claim.split("/", 2);
        return api.find(collection(key[0], "persistentvolumeclaims/" + key[1]));
    }

    boolean exists(LocalVolume volume) throws IOException {
        return api.find(VOLUMES + "/" + volume.volume().name()).isPresent();
    }

    /**
     * Fails before the download if a quota is exceeded, or if the namespace of a copy is missing, which may be a typing error.
     *
     * @param original the claim whose data the volume gets
     */
    void checkClaimCreation(LocalVolume volume, String original) throws IOException {
        String namespace = volume.volume().namespace();
        if (hasNamespace(volume)) {
            api.create(collection(namespace, "persistentvolumeclaims?dryRun=All"), claim(volume));
        } else if (!volume.volume().claimKey().equals(original)) {
            throw new BackupFailed("--to-claim: the namespace %s does not exist; create it first".formatted(namespace));
        }
    }

    private boolean hasNamespace(LocalVolume volume) throws IOException {
        return api.find(NAMESPACES + "/" + volume.volume().namespace()).isPresent();
    }

    /** Also creates its namespace, whose deletion may have deleted the claim. */
    void createClaim(LocalVolume volume) throws IOException {
        if (!hasNamespace(volume)) {
            ObjectNode namespace = parse("{\"apiVersion\":\"v1\",\"kind\":\"Namespace\"}");
            namespace.putObject("metadata").put("name", volume.volume().namespace());
            api.create(NAMESPACES, namespace);
        }
        api.create(collection(volume.volume().namespace(), "persistentvolumeclaims"), claim(volume));
    }

    /** Returns true if the volume's claim exists with another volume, and is now being deleted. */
    boolean deleteClaimOfOtherVolume(LocalVolume volume) throws IOException {
        boolean hasOther = findClaim(volume.volume().claimKey())
                .filter(claim -> !List.of("", volume.volume().name())
                        .contains(claim.at("/spec/volumeName").asString("")))
                .isPresent();
        if (hasOther) {
            api.delete(collection(
                    volume.volume().namespace(),
                    "persistentvolumeclaims/" + volume.volume().claim()));
        }
        return hasOther;
    }

    void awaitClaimDeletion(LocalVolume volume) throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (findClaim(volume.volume().claimKey())
                .filter(claim -> claim.path("metadata").has("deletionTimestamp"))
                .isPresent()) {
            if (System.nanoTime() - start > DELETION_TIMEOUT.toNanos()) {
                throw new IOException(
                        "its previous claim is not deleted yet; delete the pods that use it, and the restore continues");
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /** Creates the PersistentVolume for this node. A volume's node affinity is immutable, so one for another node is deleted first. */
    void place(LocalVolume volume, SiteInventory.SiteNode node) throws IOException {
        String path = VOLUMES + "/" + volume.volume().name();
        Optional<ObjectNode> live = api.find(path);
        if (live.flatMap(LocalVolume::of)
                .filter(each -> !each.origin().equals(volume.origin()))
                .isPresent()) {
            ObjectNode patch = JsonMapper.shared().createObjectNode();
            patch.withObject("/metadata/annotations").put(VolumeAnnotations.DATA_ORIGIN, volume.origin());
            api.patch(path, patch);
        }
        if (volume.hasCopies()) {
            new ReplicatedDestination(api, volume).complete();
            return;
        }
        if (live.isPresent()) {
            if (volume.volume().isShared()
                    || live.flatMap(LocalVolume::of)
                            .map(each -> each.node().equals(node.name()))
                            .orElse(true)) {
                return;
            }
            api.patch(path, parse("{\"spec\":{\"persistentVolumeReclaimPolicy\":\"Retain\"}}"));
            api.delete(path);
            api.patch(path, parse("{\"metadata\":{\"finalizers\":null}}"));
        }
        ObjectNode object = volume.json();
        object.withObject("/metadata/annotations").put(LocalVolume.NODE, node.name());
        if (!volume.volume().isShared()) {
            object.withObject("/spec/nodeAffinity/required")
                    .putArray("nodeSelectorTerms")
                    .addObject()
                    .putArray("matchExpressions")
                    .addObject()
                    .put("key", LocalVolume.HOST_NAME)
                    .put("operator", "In")
                    .putArray("values")
                    .add(node.hostName());
        }
        if (!api.create(VOLUMES, object)) {
            throw new IOException("the previous PersistentVolume %s is not deleted yet"
                    .formatted(volume.volume().name()));
        }
    }

    /** Returns the unfinished pods that use the volume and are bound to another node. */
    List<JsonNode> podsElsewhere(LocalVolume volume, String node) throws IOException {
        if (volume.volume().claim().isEmpty()) {
            return List.of();
        }
        return api
                .find(collection(
                        volume.volume().namespace(),
                        "pods?fieldSelector=status.phase!%3DSucceeded,status.phase!%3DFailed"))
                .stream()
                .flatMap(list -> list.path("items").valueStream())
                .filter(pod ->
                        !List.of("", node).contains(pod.at("/spec/nodeName").asString("")))
                .filter(pod -> pod.at("/spec/volumes")
                        .findValuesAsString("claimName")
                        .contains(volume.volume().claim()))
                .toList();
    }

    /** Returns the replacement for a pod that no controller would replace. */
    static Optional<String> replacement(JsonNode pod) {
        ObjectNode copy = LocalVolume.forCreation(pod, "Pod");
        copy.withObjectProperty("spec").remove(List.of("nodeName", "ephemeralContainers"));
        return pod.at("/metadata/ownerReferences").isEmpty()
                        && !pod.path("metadata").has("deletionTimestamp")
                ? Optional.of(copy.toString())
                : Optional.empty();
    }

    /** Does not wait for the pod's node, which may be lost. */
    void deletePod(JsonNode pod) throws IOException {
        api.delete(collection(
                pod.at("/metadata/namespace").asString(),
                "pods/" + pod.at("/metadata/name").asString() + "?gracePeriodSeconds=0"));
    }

    void createPod(String json) throws IOException {
        ObjectNode pod = parse(json);
        api.create(collection(pod.at("/metadata/namespace").asString(), "pods"), pod);
    }

    private static ObjectNode claim(LocalVolume volume) {
        JsonNode spec = volume.json().path("spec");
        ObjectNode claim =
                JsonMapper.shared().createObjectNode().put("apiVersion", "v1").put("kind", "PersistentVolumeClaim");
        ObjectNode metadata =
                claim.putObject("metadata").put("name", volume.volume().claim());
        volume.claimLabels().forEach(metadata.putObject("labels")::put);
        volume.claimAnnotations().forEach(metadata.putObject("annotations")::put);
        claim.putObject("spec")
                .put("volumeName", volume.volume().name())
                .put("storageClassName", spec.path("storageClassName").asString(""))
                .set("accessModes", spec.path("accessModes"))
                .putObject("resources")
                .set("requests", spec.path("capacity"));
        return claim;
    }

    private static String collection(String namespace, String rest) {
        return "/api/v1/namespaces/" + namespace + "/" + rest;
    }

    private static ObjectNode parse(String json) {
        return (ObjectNode) JsonMapper.shared().readTree(json);
    }
}
