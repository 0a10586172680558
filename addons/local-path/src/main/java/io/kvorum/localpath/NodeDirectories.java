package io.kvorum.localpath;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.NodeProxyRequest;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.objects.NodeState;
import io.kvorum.client.volume.KeptVolumes;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.client.volume.VolumeMatch;
import java.net.HttpURLConnection;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;

/** Creates and deletes volume directories on nodes, through the API server's node proxy. Thread-safe; a failure is thrown. */
final class NodeDirectories {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final KubernetesClient client;
    private final StoragePaths paths;
    private final HelperPods helperPods;

    NodeDirectories(KubernetesClient client, StoragePaths paths) {
        this.client = client;
        this.paths = paths;
        this.helperPods = new HelperPods(new ObjectApi(client));
    }

    /** @return true if the node can enforce the directory's size */
    boolean make(HelperPods.Target target) {
        if (helperPods.isCustom(HelperPods.Script.SETUP)) {
            helperPods.setUp(target);
            return resize(target.node(), target.place(), target.bytes());
        }
        return isLimited(send("PUT", target.node(), target.place(), "&bytes=" + target.bytes()));
    }

    /**
     * Creates a volume directory on a shared file system. The parent directory must exist; it is missing if the file system is not
     * mounted.
     */
    void makeOnShare(HelperPods.Target target) {
        if (helperPods.isCustom(HelperPods.Script.SETUP)) {
            helperPods.setUp(target);
        } else {
            send("PUT", target.node(), target.place(), "&mounted=true");
        }
    }

    /** Deletes a volume's directory on the node, which keeps the data unless the volume opts out. Succeeds if the directory does not exist. */
    void remove(PersistentVolume volume, String node, String path, Optional<DeletedClaims.LastState> claim) {
        VolumeDirectory place = paths.placeOf(path);
        boolean isKept = KeptVolumes.isKept(volume, claim.map(DeletedClaims.LastState::optsOut));
        boolean hasScript = helperPods.isCustom(HelperPods.Script.TEARDOWN);
        if (isKept) {
            keep(
                    volume,
                    node,
                    place,
                    "&leave=%b&labels=%s&annotations=%s"
                            .formatted(
                                    hasScript,
                                    encoded(claim.map(DeletedClaims.LastState::labels)
                                            .orElse("{}")),
                                    encoded(claim.map(DeletedClaims.LastState::annotations)
                                            .orElse("{}"))));
        }
        if (hasScript) {
            long bytes = Quantity.getAmountInBytes(
                            volume.getSpec().getCapacity().get("storage"))
                    .longValue();
            boolean isOnShare = VolumeMatch.requiredNodes(volume).isEmpty();
            helperPods.tearDown(
                    new HelperPods.Target(volume.getMetadata().getName(), node, place, bytes, isOnShare), volume);
        } else if (!isKept) {
            send("DELETE", node, place, "&erase=true");
        }
    }

    /** A kubelet without this endpoint would erase the data, so the deletion waits for its upgrade. */
    private void keep(PersistentVolume volume, String node, VolumeDirectory place, String parameters) {
        ObjectReference claim = volume.getSpec().getClaimRef();
        paths.publishIfDefault(place.root());
        try {
            NodeProxyRequest.send(
                    client,
                    "DELETE",
                    path(node, "keptVolumes", place)
                            + parameters
                            + "&id=%s&claim=%s&volume=%s"
                                    .formatted(
                                            encoded(volume.getMetadata().getUid()),
                                            encoded(claim.getNamespace() + "/" + claim.getName()),
                                            encoded(KeptVolumes.describe(volume))));
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_NOT_FOUND) {
                throw e;
            }
            throw new IllegalStateException(
                    "the node %s cannot keep a deleted volume; upgrade it, or erase the data with k3s backup erase --claim %s/%s"
                            .formatted(node, claim.getNamespace(), claim.getName()),
                    e);
        }
    }

    /**
     * Changes the size limit of an existing directory.
     *
     * @return true if the node can enforce it
     */
    boolean resize(String node, String path, long bytes) {
        return resize(node, paths.placeOf(path), bytes);
    }

    private boolean resize(String node, VolumeDirectory place, long bytes) {
        return isLimited(send("POST", node, place, "&bytes=" + bytes));
    }

    private String send(String method, String node, VolumeDirectory place, String parameters) {
        paths.publishIfDefault(place.root());
        return NodeProxyRequest.send(client, method, path(node, "localVolumes", place) + parameters);
    }

    private static boolean isLimited(String answer) {
        return JSON.readTree(answer).path("limited").asBoolean(false);
    }

    /** The node that has the volume's directory, if it is still in the cluster. */
    Optional<Node> nodeOf(PersistentVolume volume) {
        return VolumeAnnotations.of(volume, VolumeProvisioner.ON_NODE)
                .flatMap(name ->
                        Optional.ofNullable(client.nodes().withName(name).get()))
                .or(() -> client.nodes().list().getItems().stream()
                        .filter(node -> VolumeMatch.isReachable(volume, node))
                        .findFirst());
    }

    /** Any available node, for directories that all nodes share. */
    Optional<Node> anyNode() {
        return client.nodes().list().getItems().stream()
                .filter(NodeState::isReady)
                .findFirst();
    }

    /** Returns the request path for a volume directory on the node. */
    private static String path(String node, String endpoint, VolumeDirectory place) {
        String agent = "/api/v1/nodes/%s/proxy/%s/".formatted(node, endpoint);
        return place.isNamedAfterVolume()
                ? agent + "%s?in=%s".formatted(place.name(), encoded(place.root()))
                : agent + "named?root=%s&folder=%s".formatted(encoded(place.root()), encoded(place.name()));
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
