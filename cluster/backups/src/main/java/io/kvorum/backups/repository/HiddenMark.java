package io.kvorum.backups.repository;

import io.kvorum.model.Sha256;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Hides a backup until its grace period ends. A mark is an empty file in the repository {@code cluster}, whose name holds all components,
 * so that each writer and an offline command see the same backups as hidden.
 *
 * @param backup see {@link #idOf}
 * @param sequence the target's highest sequence number when the backup was hidden
 */
public record HiddenMark(String backup, Reason reason, Instant time, long sequence) {
    static final String DIRECTORY = "hidden";

    /** The order is part of the format. */
    public enum Reason {
        /** The retention no longer keeps the backup. */
        EXPIRED,
        /** Another copy of the backup's cluster has pruned it. */
        OTHER_WRITER,
        /** Another cluster has pruned it. */
        OTHER_CLUSTER
    }

    static String idOf(BackupManifest backup) {
        return Sha256.hex(backup.cluster() + " " + backup.name() + " " + backup.sequence())
                .substring(0, 32);
    }

    /** @param name 64 hexadecimal digits */
    static Optional<HiddenMark> parse(String name) {
        int reason = HexFormat.fromHexDigits(name, 32, 36);
        return reason >= Reason.values().length
                ? Optional.empty()
                : Optional.of(new HiddenMark(
                        name.substring(0, 32),
                        Reason.values()[reason],
                        Instant.ofEpochSecond(HexFormat.fromHexDigitsToLong(name, 36, 48)),
                        HexFormat.fromHexDigitsToLong(name, 48, 64)));
    }

    @SuppressWarnings("EnumOrdinal")
    String file() {
        return "%s/%s%04x%012x%016x"
                .formatted(DIRECTORY, backup, reason.ordinal(), Math.max(0, time.getEpochSecond()), sequence);
    }
}
