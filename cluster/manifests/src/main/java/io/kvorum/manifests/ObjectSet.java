package io.kvorum.manifests;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The objects applied from one file. They carry K3s's label and annotations, so K3s finds them too. Stateless.
 *
 * @param owner the name of the file's Addon
 */
record ObjectSet(String owner, ManifestApi cluster) {
    private static final String PREFIX = "objectset.rio.cattle.io/";
    private static final String OWNER_KIND = Addon.VERSION + ", Kind=" + Addon.KIND;
    private static final String OWNER_NAME = PREFIX + "owner-name";

    /** An exported object has these fields, which server-side apply would reject or take as preconditions. */
    private static final List<String> SET_BY_SERVER = List.of(
            "uid",
            "resourceVersion",
            "generation",
            "creationTimestamp",
            "deletionTimestamp",
            "deletionGracePeriodSeconds",
            "managedFields",
            "selfLink");

    /** @param title its kind and name */
    record Member(String path, String title, boolean holdsData) {}

    /**
     * Applies the object as part of this file.
     *
     * @throws IOException also if the object is terminating, because it would then disappear
     */
    void apply(ApiPaths.Resource resource, ObjectNode object) throws IOException {
        ObjectNode marked = object.deepCopy();
        ObjectNode metadata = marked.withObject("/metadata");
        if (metadata.has("uid") && metadata.get("ownerReferences") instanceof ArrayNode owners) {
            // The controller has another UID in this cluster, and adopts the object by its labels.
            owners.removeIf(reference -> reference.path("controller").asBoolean(false));
        }
        metadata.remove(SET_BY_SERVER);
        member(metadata, "labels").put(PREFIX + "hash", hash());
        member(metadata, "annotations")
                .put(PREFIX + "id", "")
                .put(PREFIX + "owner-gvk", OWNER_KIND)
                .put(OWNER_NAME, owner)
                .put(PREFIX + "owner-namespace", Addon.NAMESPACE);
        new K3sFields(cluster).takeOver(resource.path(object));
        if (cluster.apply(resource.path(object), marked).path("metadata").has("deletionTimestamp")) {
            throw new IOException("it is being deleted and will be recreated afterwards");
        }
    }

    /** Labels and annotations may be explicitly null. */
    private static ObjectNode member(ObjectNode metadata, String name) {
        return metadata.get(name) instanceof ObjectNode there ? there : metadata.putObject(name);
    }

    private String hash() {
        try {
            String text = OWNER_KIND + owner + Addon.NAMESPACE;
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-1").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM does not support SHA-1", e);
        }
    }

    /**
     * Finds the file's objects of these kinds, except those in {@code kept}.
     *
     * @param kinds such as {@code apps/v1, Kind=Deployment}; kinds that no longer exist are skipped
     * @param kept identities, see {@link ApiPaths.Resource#identity}
     * @return the objects by identity
     */
    Map<String, Member> others(Collection<String> kinds, Set<String> kept) throws IOException {
        Map<String, Member> others = new TreeMap<>();
        ApiPaths paths = new ApiPaths(cluster);
        for (String recorded : kinds) {
            String[] parts = recorded.replaceFirst("^/", "").split(", Kind=", 2);
            Optional<ApiPaths.Resource> resource =
                    parts.length < 2 ? Optional.empty() : paths.findInGroup(parts[0], parts[1]);
            if (resource.isEmpty()) {
                continue;
            }
            for (JsonNode item : list(resource.get())) {
                others.put(
                        resource.get().identity(item),
                        new Member(
                                resource.get().path(item),
                                title(parts[1], item),
                                GracePeriods.holdsData(parts[0], parts[1])));
            }
        }
        others.keySet().removeAll(kept);
        return others;
    }

    private List<JsonNode> list(ApiPaths.Resource resource) throws IOException {
        return cluster.find(resource.collection() + "?labelSelector=" + PREFIX + "hash%3D" + hash())
                .orElseThrow(() -> new IOException("%s is no longer served".formatted(resource.collection())))
                .path("items")
                .valueStream()
                .filter(item -> isOwned(item) && !item.path("metadata").has("deletionTimestamp"))
                .toList();
    }

    static String title(String kind, JsonNode object) {
        return kind + " " + object.at("/metadata/name").asString("");
    }

    /**
     * Returns true if the object was applied from this file. Objects that controllers derive, such as a Service's endpoints, may carry
     * labels copied from an applied object.
     */
    private boolean isOwned(JsonNode item) {
        return item.path("metadata")
                .path("annotations")
                .path(OWNER_NAME)
                .asString("")
                .equals(owner);
    }

    /** Returns the object's API version and kind in K3s's format, in which the core group is empty. */
    static String kind(JsonNode object) {
        String version = object.path("apiVersion").asString("");
        return (version.contains("/") ? "" : "/") + version + ", Kind="
                + object.path("kind").asString("");
    }
}
