package io.kvorum.manifests;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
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
 * @param complete the last version that was complete, or has waited long enough to count as complete
 * @param waited null unless the last applied version may be incomplete, and some of its changes wait
 * @param uid null until the object is created
 */
record Addon(
        String name,
        String source,
        String checksum,
        List<String> kinds,
        @Nullable Instant fileChanged,
        Complete complete,
        @Nullable Duration waited,
        @Nullable String uid) {
    static final String VERSION = "k3s.cattle.io/v1";
    static final String KIND = "Addon";
    static final String NAMESPACE = "kube-system";

    private static final String KINDS = "addon.k3s.cattle.io/gvks";
    private static final String FILE_CHANGED = "kvorum.io/file-changed";
    private static final String FILE_LENGTH = "kvorum.io/file-length";
    private static final String FILE_OUTLINE = "kvorum.io/file-outline";
    private static final String WAITED = "kvorum.io/waited-seconds";

    /** @param length the length of the text if it ended with a newline; otherwise zero */
    record Complete(int length, Outline outline) {
        /** @param objects in the order of the file */
        static Complete of(ManifestFile file, List<ObjectNode> objects) {
            return new Complete(file.text().endsWith("\n") ? file.text().length() : 0, Outline.of(objects));
        }

        /** Returns true if the file has lost its final newline. */
        boolean endsWithinALine(ManifestFile file) {
            return length > 0 && !file.text().endsWith("\n") && !file.showsItsEnd();
        }
    }

    Addon {
        kinds = List.copyOf(kinds);
    }

    /** Returns the Addon of a file that was never applied. */
    static Addon first(String name, String source) {
        return new Addon(name, source, "", List.of(), null, new Complete(0, Outline.UNKNOWN), null, null);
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
                new Complete(
                        annotations.path(FILE_LENGTH).asInt(0),
                        Outline.parse(annotations.path(FILE_OUTLINE).asString(""))),
                annotations.has(WAITED)
                        ? Duration.ofSeconds(
                                Math.max(0, annotations.path(WAITED).asInt(0)))
                        : null,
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
        return text.length() < complete.length()
                && complete.endsWithinALine(file)
                && !text.isBlank()
                && !text.startsWith("{");
    }

    boolean lacksOutlineOf(ManifestFile file) {
        return checksum.equals(file.checksum()) && complete.outline().equals(Outline.UNKNOWN);
    }

    private static String belowManifests(String path) {
        return path.substring(path.lastIndexOf("/manifests/") + 1);
    }

    /** Returns a copy that records the file as last applied. */
    Addon applied(ManifestFile file) {
        return file.checksum().equals(checksum)
                ? this
                : new Addon(name, file.path().toString(), file.checksum(), kinds, file.changed(), complete, null, uid);
    }

    Addon withKinds(Collection<String> other) {
        return new Addon(name, source, checksum, List.copyOf(new TreeSet<>(other)), fileChanged, complete, waited, uid);
    }

    Addon withFurtherKinds(Collection<String> further) {
        return withKinds(Stream.concat(kinds.stream(), further.stream()).toList());
    }

    Addon completed(Complete version) {
        return new Addon(name, source, checksum, kinds, fileChanged, version, null, uid);
    }

    Addon waiting(Duration time) {
        return new Addon(name, source, checksum, kinds, fileChanged, complete, time, uid);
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
        annotations.put(FILE_LENGTH, Integer.toString(complete.length()));
        annotations.put(FILE_OUTLINE, complete.outline().text());
        if (waited != null) {
            annotations.put(WAITED, Long.toString(waited.toSeconds()));
        }
        object.putObject("spec").put("source", source).put("checksum", checksum);
        return object;
    }
}
