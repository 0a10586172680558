package io.kvorum.backups.kept;

import io.kvorum.client.volume.KeptVolumes;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.supervisor.ClusterApi;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The volumes of a deleted claim that their nodes have not set aside yet, and that are therefore in no list of kept data. Thread-safe. */
public record PendingDeletions(ClusterApi api, String claim) {
    private static final String VOLUMES = "/api/v1/persistentvolumes";
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final List<String> PROVISIONERS = List.of("rancher.io/local-path", ReplicatedVolume.PROVISIONER);

    /** Waits until the volumes are deleted, and returns the names of those that remain. */
    public List<String> await() throws IOException, InterruptedException {
        long start = System.nanoTime();
        List<String> names = new ArrayList<>(find(false));
        while (!names.isEmpty() && System.nanoTime() - start < TIMEOUT.toNanos()) {
            Thread.sleep(POLL_INTERVAL);
            if (api.find(VOLUMES + "/" + names.getFirst()).isEmpty()) {
                names.removeFirst();
            }
        }
        return names;
    }

    /** Makes their nodes erase the data instead of keeping it, also that of a terminating claim. Returns the volumes' names. */
    public List<String> optOut() throws IOException {
        ObjectNode patch = JsonMapper.shared().createObjectNode();
        patch.withObject("/metadata/annotations").put(KeptVolumes.KEEP, "false");
        List<String> names = find(true);
        for (String name : names) {
            api.patch(VOLUMES + "/" + name, patch);
        }
        return names;
    }

    private List<String> find(boolean includesTerminating) throws IOException {
        String[] key = claim.split("/", 2);
        // The volumes are read first, so that one of a claim that is created meanwhile is not among them.
        Optional<ObjectNode> volumes = api.find(VOLUMES);
        String liveUid = api.find("/api/v1/namespaces/%s/persistentvolumeclaims/%s".formatted(key[0], key[1]))
                .filter(live -> !includesTerminating || !live.path("metadata").has("deletionTimestamp"))
                .map(live -> text(live, "/metadata/uid"))
                .orElse("");
        return volumes.stream()
                .flatMap(list -> list.path("items").valueStream())
                .filter(volume -> text(volume, "/spec/claimRef/namespace").equals(key[0])
                        && text(volume, "/spec/claimRef/name").equals(key[1])
                        && !List.of("", liveUid).contains(text(volume, "/spec/claimRef/uid"))
                        && text(volume, "/spec/persistentVolumeReclaimPolicy").equals("Delete")
                        && PROVISIONERS.contains(volume.at("/metadata/annotations")
                                .path(VolumeAnnotations.PROVISIONED_BY)
                                .asString("")))
                .map(volume -> text(volume, "/metadata/name"))
                .toList();
    }

    private static String text(JsonNode object, String pointer) {
        return object.at(pointer).asString("");
    }
}
