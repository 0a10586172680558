package io.kvorum.manifests;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.node.ObjectNode;

/** The Addon objects of the cluster. Stateless. */
record AddonObjects(ManifestApi cluster) {
    private static final String ALL = "/apis/%s/namespaces/%s/addons".formatted(Addon.VERSION, Addon.NAMESPACE);

    /** Returns all Addons, keyed by name. */
    Map<String, Addon> all() throws IOException {
        ObjectNode list =
                cluster.find(ALL).orElseThrow(() -> new IOException("the Addon resource is not available yet"));
        Map<String, Addon> addons = new TreeMap<>();
        list.path("items").forEach(item -> {
            Addon addon = Addon.of(item);
            addons.put(addon.name(), addon);
        });
        return addons;
    }

    Addon write(Addon addon) throws IOException {
        return Addon.of(cluster.apply(ALL + "/" + addon.name(), addon.toObject()));
    }

    void delete(String name) throws IOException {
        cluster.delete(ALL + "/" + name);
    }
}
