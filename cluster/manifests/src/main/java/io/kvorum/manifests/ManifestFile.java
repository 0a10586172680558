package io.kvorum.manifests;

import io.kvorum.apimachinery.codec.YamlDocuments;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;

/**
 * The content of a manifest file.
 *
 * @param checksum SHA-256 of the text
 * @param changed the time at which it was last copied, moved or written on this host
 */
record ManifestFile(Path path, String text, String checksum, Instant changed) {
    /** Returns true if no valid beginning of a longer file can have this text: it is JSON, or ends with YAML's end marker. */
    boolean showsItsEnd() {
        return (text.startsWith("{") && path.toString().toLowerCase(Locale.ROOT).endsWith(".json")) || hasEndMarker();
    }

    /**
     * Parses the text without its end marker, which the parser rejects unless a document precedes it.
     *
     * @throws IllegalArgumentException if the text is not YAML
     */
    List<JsonNode> documents() {
        return YamlDocuments.read(hasEndMarker() ? text.substring(0, text.lastIndexOf("...")) : text);
    }

    private boolean hasEndMarker() {
        return ("\n" + text.stripTrailing()).endsWith("\n...");
    }
}
