package io.kvorum.manifests;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;

/**
 * The content of a manifest file.
 *
 * @param checksum SHA-256 of the text
 * @param changed the time at which it was last copied, moved or written on this host
 */
record ManifestFile(Path path, String text, String checksum, Instant changed) {
    /** Returns true if no valid beginning of a longer file can have this text: it is JSON, or ends with YAML's end marker. */
    boolean showsItsEnd() {
        return (text.startsWith("{") && path.toString().toLowerCase(Locale.ROOT).endsWith(".json"))
                || ("\n" + text.stripTrailing()).endsWith("\n...");
    }
}
