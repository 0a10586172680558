package io.kvorum.manifests;

import java.nio.file.Path;
import java.time.Instant;

/**
 * A file of manifests as it was found.
 *
 * @param checksum SHA-256 of the text
 * @param changed when it came to be as it is on this machine, by copying, moving or writing
 */
record ManifestFile(Path path, String text, String checksum, Instant changed) {}
