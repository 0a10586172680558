package io.kvorum.backups.restore;

import io.kvorum.backups.node.LocalVolume;
import io.kvorum.supervisor.ClusterApi;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import tools.jackson.databind.JsonNode;

/** Ranks the nodes for a restored claim by what its pods need: their other volumes, and then their images. Immutable. */
record NodePreference(Map<String, Integer> scores) implements ToIntFunction<String> {
    private static final int VOLUME_SCORE = 1000;

    static NodePreference read(ClusterApi api, LocalVolume restored, List<LocalVolume> volumes) throws IOException {
        String namespace = "/namespaces/" + restored.volume().namespace();
        List<JsonNode> specs = new ArrayList<>();
        items(api, "/api/v1" + namespace + "/pods").forEach(pod -> specs.add(pod.path("spec")));
        // A workload may have been scaled down for the restore.
        for (String kind : List.of("deployments", "statefulsets")) {
            for (JsonNode workload : items(api, "/apis/apps/v1" + namespace + "/" + kind)) {
                specs.add(workload.path("spec"));
            }
        }
        return of(restored, specs, items(api, "/api/v1/nodes"), volumes);
    }

    /** @param specs of the pods and workloads in the claim's namespace */
    static NodePreference of(
            LocalVolume restored, List<JsonNode> specs, List<JsonNode> nodes, List<LocalVolume> volumes) {
        String claim = restored.volume().claim();
        List<JsonNode> users = specs.stream().filter(spec -> uses(spec, claim)).toList();
        List<String> images = users.stream()
                .flatMap(spec -> spec.findValuesAsString("image").stream())
                .distinct()
                .toList();
        Map<String, Integer> scores = new HashMap<>();
        for (JsonNode node : nodes) {
            List<String> present = node.at("/status/images")
                    .valueStream()
                    .flatMap(image -> image.path("names").valueStream())
                    .map(JsonNode::asString)
                    .toList();
            scores.put(node.at("/metadata/name").asString(""), (int) images.stream()
                    .filter(image -> present.stream().anyMatch(name -> isSame(name, image)))
                    .count());
        }
        List<String> claims = users.stream()
                .flatMap(spec -> spec.findValuesAsString("claimName").stream())
                .filter(other -> !other.equals(claim))
                .map(other -> restored.volume().namespace() + "/" + other)
                .toList();
        volumes.stream()
                .filter(volume -> claims.contains(volume.volume().claimKey())
                        && !volume.volume().isShared())
                .forEach(volume -> scores.merge(volume.node(), VOLUME_SCORE, Integer::sum));
        return new NodePreference(scores);
    }

    @Override
    public int applyAsInt(String node) {
        return scores.getOrDefault(node, 0);
    }

    private static boolean uses(JsonNode spec, String claim) {
        return spec.findValuesAsString("claimName").contains(claim)
                || spec.path("volumeClaimTemplates")
                        .valueStream()
                        .anyMatch(template ->
                                claim.startsWith(template.at("/metadata/name").asString("") + "-"));
    }

    /** A node lists full names, and a pod may omit the registry and the tag. */
    private static boolean isSame(String full, String image) {
        String name = "/" + full;
        return name.endsWith("/" + image) || name.endsWith("/" + image + ":latest");
    }

    private static List<JsonNode> items(ClusterApi api, String path) throws IOException {
        return api.find(path + "?resourceVersion=0").stream()
                .flatMap(list -> list.path("items").valueStream())
                .toList();
    }
}
