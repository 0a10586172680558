package io.kvorum.manifests;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Resolves the API paths of objects through discovery. Stateless. */
record ApiPaths(ManifestApi cluster) {
    /**
     * @param base the path of the group version, such as {@code /apis/apps/v1}
     * @param plural such as {@code deployments}
     */
    record Resource(String base, String plural, boolean isNamespaced) {
        /** The collection across all namespaces. */
        String collection() {
            return base + "/" + plural;
        }

        /** @param object the object; its namespace defaults to {@code default} */
        String path(JsonNode object) {
            return base + inVersion(object);
        }

        /** Returns an identifier of the object that is the same in all API versions. */
        String identity(JsonNode object) {
            return base.substring(0, base.lastIndexOf('/')) + inVersion(object);
        }

        private String inVersion(JsonNode object) {
            JsonNode metadata = object.path("metadata");
            return (isNamespaced ? "/namespaces/" + metadata.path("namespace").asString("default") : "") + "/" + plural
                    + "/" + metadata.path("name").asString("");
        }
    }

    /** @return empty when the cluster has no such kind */
    Optional<Resource> find(String version, String kind) throws IOException {
        String base = version.contains("/") ? "/apis/" + version : "/api/" + version;
        return cluster.find(base)
                .flatMap(list -> list.path("resources")
                        .valueStream()
                        .filter(each -> each.path("kind").asString("").equals(kind))
                        .filter(each -> !each.path("name").asString("").contains("/"))
                        .findFirst())
                .map(each -> new Resource(
                        base,
                        each.path("name").asString(""),
                        each.path("namespaced").asBoolean(false)));
    }

    /** Finds the kind in this version or, if that is no longer or not yet served, in another version of its group. */
    Optional<Resource> findInGroup(String version, String kind) throws IOException {
        Optional<Resource> found = find(version, kind);
        int slash = version.indexOf('/');
        if (found.isPresent() || slash < 1) {
            return found;
        }
        Optional<ObjectNode> group = cluster.find("/apis/" + version.substring(0, slash));
        for (JsonNode other : group.map(each -> each.path("versions")).orElse(MissingNode.getInstance())) {
            found = find(other.path("groupVersion").asString(""), kind);
            if (found.isPresent()) {
                break;
            }
        }
        return found;
    }

    /** Returns the {@link Resource#identity} of each object whose kind is served in any version. */
    Set<String> identities(List<ObjectNode> objects) throws IOException {
        Map<String, Optional<Resource>> resources = new HashMap<>();
        Set<String> identities = new HashSet<>();
        for (ObjectNode object : objects) {
            String kind = ObjectSet.kind(object);
            if (!resources.containsKey(kind)) {
                resources.put(
                        kind,
                        findInGroup(
                                object.path("apiVersion").asString(""),
                                object.path("kind").asString("")));
            }
            resources.getOrDefault(kind, Optional.empty()).ifPresent(found -> identities.add(found.identity(object)));
        }
        return identities;
    }

    Resource of(ObjectNode object) throws IOException {
        String version = object.path("apiVersion").asString("");
        String kind = object.path("kind").asString("");
        return find(version, kind)
                .orElseThrow(() ->
                        new IOException("this cluster has no kind \"%s\" in version \"%s\"".formatted(kind, version)));
    }
}
