package io.kvorum.manifests;

import java.nio.file.Path;
import java.time.Instant;

/**
 * The content of a manifest file.
 *
 * @param checksum SHA-256 of the text
 * @param changed the time at which it was last copied, moved or written on this host
 */
record ManifestFile(Path path, String text, String checksum, Instant changed) {}
