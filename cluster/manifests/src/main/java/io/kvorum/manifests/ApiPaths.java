package io.kvorum.manifests;

import java.io.IOException;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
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

    Resource of(ObjectNode object) throws IOException {
        String version = object.path("apiVersion").asString("");
        String kind = object.path("kind").asString("");
        return find(version, kind)
                .orElseThrow(() ->
                        new IOException("this cluster has no kind \"%s\" in version \"%s\"".formatted(kind, version)));
    }
}
