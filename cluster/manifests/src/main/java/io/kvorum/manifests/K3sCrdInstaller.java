package io.kvorum.manifests;

import io.kvorum.apimachinery.codec.YamlDocuments;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Installs K3s's CustomResourceDefinitions, which manifests may use from the first start. Not thread-safe. */
final class K3sCrdInstaller {
    private static final String ALL = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/";

    private final ManifestApi cluster;
    private final List<ObjectNode> definitions = new ArrayList<>();
    private boolean areApplied;
    private boolean areServed;

    /** @param further additional definitions in YAML */
    K3sCrdInstaller(ManifestApi cluster, List<String> further) {
        this.cluster = cluster;
        List<String> texts = new ArrayList<>(further);
        texts.add(own());
        for (String text : texts) {
            YamlDocuments.read(text).forEach(document -> definitions.add((ObjectNode) document));
        }
    }

    private static String own() {
        try (InputStream yaml = K3sCrdInstaller.class.getResourceAsStream("addon.yaml")) {
            return new String(yaml.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Creates the missing definitions, and returns true if all definitions are served. */
    boolean areServed() throws IOException {
        if (!areApplied) {
            for (ObjectNode definition : definitions) {
                cluster.apply(ALL + definition.path("metadata").path("name").asString(""), definition);
            }
            areApplied = true;
        }
        if (!areServed) {
            var paths = new ApiPaths(cluster);
            for (JsonNode definition : definitions) {
                JsonNode spec = definition.path("spec");
                String version = spec.path("group").asString("") + "/"
                        + spec.path("versions").path(0).path("name").asString("");
                if (paths.find(version, spec.path("names").path("kind").asString(""))
                        .isEmpty()) {
                    return false;
                }
            }
            areServed = true;
        }
        return true;
    }
}
