package io.kvorum.snapshot.catalogue;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The file name of a snapshot: {@code <prefix>-<node>-<unix seconds>}, with {@code .zip} if it is compressed. */
public record SnapshotName(String text) implements Comparable<SnapshotName> {
    public static final String COMPRESSED = ".zip";
    private static final Pattern TIMED = Pattern.compile(".*-(\\d{1,11})(\\.zip)?");
    private static final int MAX_BYTES = 240;

    /** @throws IllegalArgumentException if the name is not a valid file name */
    public SnapshotName {
        if (text.isEmpty()
                || text.startsWith(".")
                || text.length() > MAX_BYTES
                || text.chars().anyMatch(each -> each == '/' || each < ' ')) {
            throw new IllegalArgumentException(
                    "a snapshot name must be a file name without a directory and must not start with a dot, got \"%s\""
                            .formatted(text));
        }
    }

    public static SnapshotName of(String prefix, String node, Instant at, boolean isCompressed) {
        return new SnapshotName(
                "%s-%s-%d%s".formatted(prefix, node, at.getEpochSecond(), isCompressed ? COMPRESSED : ""));
    }

    public boolean isCompressed() {
        return text.endsWith(COMPRESSED);
    }

    /** Returns the prefix; empty if the name does not end in this node's name and a time. */
    public Optional<String> prefixOn(String node) {
        Matcher own = Pattern.compile("(.*)-" + Pattern.quote(node) + "-\\d+(\\.zip)?")
                .matcher(text);
        return own.matches() ? Optional.of(own.group(1)) : Optional.empty();
    }

    /** The creation time, if the name contains it. */
    public Optional<Instant> takenAt() {
        Matcher timed = TIMED.matcher(text);
        try {
            return timed.matches()
                    ? Optional.of(Instant.ofEpochSecond(Long.parseLong(timed.group(1))))
                    : Optional.empty();
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    @Override
    public int compareTo(SnapshotName other) {
        return text.compareTo(other.text);
    }

    @Override
    public String toString() {
        return text;
    }
}
