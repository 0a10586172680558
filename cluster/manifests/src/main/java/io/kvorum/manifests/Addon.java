package io.kvorum.manifests;

import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * K3s's Addon object, which tracks one manifest file.
 *
 * @param source the file's path
 * @param checksum the checksum of the last applied content; empty if never applied
 * @param kinds the kinds of the applied objects, such as {@code apps/v1, Kind=Deployment}
 * @param fileChanged the time at which the last applied file arrived on its server; null if K3s applied it
 * @param completeLength the length of the last applied text if it ended with a newline; otherwise zero
 * @param uid null until the object is created
 */
record Addon(
        String name,
        String source,
        String checksum,
        List<String> kinds,
        @Nullable Instant fileChanged,
        int completeLength,
        @Nullable String uid) {
    static final String VERSION = "k3s.cattle.io/v1";
    static final String KIND = "Addon";
    static final String NAMESPACE = "kube-system";

    private static final String KINDS = "addon.k3s.cattle.io/gvks";
    private static final String FILE_CHANGED = "kvorum.io/file-changed";
    private static final String FILE_LENGTH = "kvorum.io/file-length";

    Addon {
        kinds = List.copyOf(kinds);
    }

    static Addon of(JsonNode object) {
        JsonNode metadata = object.path("metadata");
        JsonNode annotations = metadata.path("annotations");
        return new Addon(
                metadata.path("name").asString(""),
                object.path("spec").path("source").asString(""),
                object.path("spec").path("checksum").asString(""),
                Arrays.stream(annotations.path(KINDS).asString("").split(";"))
                        .filter(kind -> !kind.isBlank())
                        .toList(),
                instant(annotations.path(FILE_CHANGED).asString("")),
                annotations.path(FILE_LENGTH).asInt(0),
                metadata.path("uid").asString(""));
    }

    private static @Nullable Instant instant(String text) {
        try {
            return text.isEmpty() ? null : Instant.parse(text);
        } catch (DateTimeParseException e) {
            return null;
        }
    }

    /** Returns true if this Addon tracks the file. The manifests directory may have a different path on each server. */
    boolean isOf(Path file) {
        return source.isEmpty() || belowManifests(source).equals(belowManifests(file.toString()));
    }

    /** Returns true if the file became shorter and lost its final newline. Unlike JSON, truncated YAML is often valid. */
    boolean isTruncated(ManifestFile file) {
        String text = file.text();
        return text.length() < completeLength && !text.endsWith("\n") && !text.isBlank() && !text.startsWith("{");
    }

    private static String belowManifests(String path) {
        return path.substring(path.lastIndexOf("/manifests/") + 1);
    }

    /** Returns a copy that records the file and these kinds as last applied. */
    Addon applied(ManifestFile file, Collection<String> ofKinds) {
        return new Addon(
                name,
                file.path().toString(),
                file.checksum(),
                List.copyOf(new TreeSet<>(ofKinds)),
                file.changed(),
                file.text().endsWith("\n") ? file.text().length() : 0,
                uid);
    }

    ObjectNode toObject() {
        ObjectNode object = JsonMapper.shared()
                .createObjectNode()
                .put("apiVersion", VERSION)
                .put("kind", KIND);
        ObjectNode metadata = object.putObject("metadata").put("name", name).put("namespace", NAMESPACE);
        ObjectNode annotations = metadata.putObject("annotations").put(KINDS, String.join(";", kinds));
        if (fileChanged != null) {
            annotations.put(FILE_CHANGED, fileChanged.toString());
        }
        annotations.put(FILE_LENGTH, Integer.toString(completeLength));
        object.putObject("spec").put("source", source).put("checksum", checksum);
        return object;
    }
}
