package io.kvorum.localpath;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.NodeState;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.VolumeAnnotations;
import io.kvorum.client.VolumeMatch;
import java.net.HttpURLConnection;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;

/** Makes and removes folders on nodes, through the API server's way to their agents. Any thread; what fails is thrown. */
final class NodeFolders {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final KubernetesClient client;
    private final StoragePaths paths;
    private final HelperPods helperPods;

    NodeFolders(KubernetesClient client, StoragePaths paths) {
        this.client = client;
        this.paths = paths;
        this.helperPods = new HelperPods(new ObjectApi(client));
    }

    /** @return whether the node can hold the folder to its size */
    boolean make(HelperPods.Target target) {
        String request = path(target.node(), target.place()) + "&bytes=" + target.bytes();
        if (helperPods.isCustom(HelperPods.Script.SETUP)) {
            helperPods.setUp(target);
            return resize(request);
        }
        return isLimited(client.raw(request, "PUT", Map.of()));
    }

    /** The folder around it has to be there: it is missing where the share is not mounted. */
    void makeOnShare(HelperPods.Target target) {
        if (helperPods.isCustom(HelperPods.Script.SETUP)) {
            helperPods.setUp(target);
        } else {
            client.raw(path(target.node(), target.place()) + "&mounted=true", "PUT", Map.of());
        }
    }

    /** Fine if it is gone. */
    void remove(PersistentVolume volume, String node, String path) {
        Place place = paths.placeOf(path);
        if (helperPods.isCustom(HelperPods.Script.TEARDOWN)) {
            long bytes = Quantity.getAmountInBytes(
                            volume.getSpec().getCapacity().get("storage"))
                    .longValue();
            boolean isOnShare = VolumeMatch.requiredNodes(volume).isEmpty();
            helperPods.tearDown(
                    new HelperPods.Target(volume.getMetadata().getName(), node, place, bytes, isOnShare), volume);
        } else {
            client.raw(path(node, place), "DELETE", Map.of());
        }
    }

    /**
     * Gives a folder that is there another size.
     *
     * @return whether the node can hold the folder to it
     */
    boolean resize(String node, String path, long bytes) {
        return resize(path(node, paths.placeOf(path)) + "&bytes=" + bytes);
    }

    private boolean resize(String request) {
        try {
            return isLimited(client.raw(request, "POST", Map.of()));
        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_BAD_METHOD) { // an agent of before limits
                return false;
            }
            throw e;
        }
    }

    private static boolean isLimited(String answer) {
        return JSON.readTree(answer).path("limited").asBoolean(false);
    }

    /** The one that has the volume's folder, if it is in the cluster yet. */
    Optional<Node> nodeOf(PersistentVolume volume) {
        return VolumeAnnotations.of(volume, VolumeMaker.ON_NODE)
                .flatMap(name ->
                        Optional.ofNullable(client.nodes().withName(name).get()))
                .or(() -> client.nodes().list().getItems().stream()
                        .filter(node -> VolumeMatch.isReachable(volume, node))
                        .findFirst());
    }

    /** One that can be asked, for what all nodes share. */
    Optional<Node> anyNode() {
        return client.nodes().list().getItems().stream()
                .filter(NodeState::isReady)
                .findFirst();
    }

    /** An agent that knows only folders with their volume's name refuses others, for it misses {@code in}. */
    private static String path(String node, Place place) {
        String agent = "/api/v1/nodes/%s/proxy/localVolumes/".formatted(node);
        return place.isNamedAfterVolume()
                ? agent + "%s?in=%s".formatted(place.name(), encoded(place.root()))
                : agent + "named?root=%s&folder=%s".formatted(encoded(place.root()), encoded(place.name()));
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
