package io.kvorum.nodestate.replaced;

import io.kvorum.nodestate.NodeFile;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The origin of kept data.
 *
 * @param subject {@code NAMESPACE/CLAIM} for the data of a volume, and otherwise a short name such as {@code etcd}
 * @param details what a restore needs; a few kilobytes at most, and no secrets
 */
public record Origin(Kind kind, String subject, Map<String, String> details) {
    /** A detail of volumes: the PersistentVolume as JSON. */
    public static final String VOLUME = "volume";

    /** A detail of volumes: the labels of the claim, as a JSON object. */
    public static final String CLAIM_LABELS = "claimLabels";

    /** A detail of volumes: the annotations by which the claim's owner recognizes it, as a JSON object. */
    public static final String CLAIM_ANNOTATIONS = "claimAnnotations";

    /** A detail of volumes: {@code true} if its files are hard links, which a teardown script may have archived too. */
    public static final String LINKED = "linked";

    /** A detail of a replicated copy that is a directory: the name of the file or device link that holds the file system. */
    public static final String IMAGE = "image";

    /** A detail of a replicated copy: {@code true} if it may lack writes that the other copy has. */
    public static final String OUTDATED = "outdated";

    /** A detail of a replicated copy: {@code true} if a restore or migration was still filling its volume. */
    public static final String UNFILLED = "unfilled";

    /** A detail of a replicated copy that links to a logical volume: the size of that volume. */
    public static final String DEVICE_BYTES = "deviceBytes";

    /** The reason why the data is no longer in use. The names are part of the stored format. */
    public enum Kind {
        /** The directory of a deleted local-path volume. */
        DELETED_VOLUME,
        /** The directory of a volume that a restore has replaced. */
        REPLACED_VOLUME,
        /** A copy of a replicated volume, as an image of its file system. */
        REPLICATED_COPY,
        /** Blocks of a replicated copy that were overwritten. */
        OVERWRITTEN_BLOCKS,
        /** A datastore that was set aside. */
        DATASTORE,
        /** Snapshots, keys and other files, and data whose description was lost. */
        OTHER
    }

    public Origin {
        details = Collections.unmodifiableMap(new TreeMap<>(details));
    }

    public static Origin of(Kind kind, String subject) {
        return new Origin(kind, subject, Map.of());
    }

    public Origin with(String key, String detail) {
        Map<String, String> changed = new TreeMap<>(details);
        changed.put(key, detail);
        return new Origin(kind, subject, changed);
    }

    /** Returns the namespace of the claim; empty for data that belongs to no claim. */
    public String namespace() {
        return subject.substring(0, Math.max(0, subject.indexOf('/')));
    }

    /** Returns true for all the data that a volume had when it was deleted. */
    public boolean isDeletedVolume() {
        return kind == Kind.DELETED_VOLUME
                || (kind == Kind.REPLICATED_COPY && detail(OUTDATED).isEmpty());
    }

    public String detail(String key) {
        return details.getOrDefault(key, "");
    }

    /** Returns the file name of the data, from which {@link #of(Path)} recovers the subject. */
    String name(String id) {
        return "%.214s_%.8s".formatted(subject.replace('/', '_'), id).replaceAll("[^-\\w.]|^\\.", "-");
    }

    /** Describes data that has no readable description, such as the data that release 1.1 has kept. */
    static Origin of(Path data) {
        String name = String.valueOf(data.getFileName());
        String[] parts = name.split("_");
        if (parts.length != 3) {
            return of(Kind.OTHER, name);
        }
        String claim = parts[0] + "/" + parts[1];
        if (!data.resolve("../..").normalize().endsWith(NodeFile.REPLICATED_VOLUMES.in(Path.of("")))) {
            return of(Files.isDirectory(data, LinkOption.NOFOLLOW_LINKS) ? Kind.REPLACED_VOLUME : Kind.OTHER, claim);
        }
        return Files.exists(data.resolve("data"))
                ? new Origin(Kind.REPLICATED_COPY, claim, Map.of(IMAGE, "data", OUTDATED, "true"))
                : of(Kind.OTHER, claim);
    }
}
