package io.kvorum.backups.storage;

import io.kvorum.snapshot.s3.S3Settings;
import io.kvorum.snapshots.S3Options;

/** One value of {@code --backup-target}. */
public record BackupTarget(String text) {
    public static final String FORMS = "peers, s3, s3://BUCKET/FOLDER or an absolute path";

    public static final BackupTarget PEERS = new BackupTarget("peers");

    /** @throws IllegalArgumentException if the text has none of the {@link #FORMS} */
    public BackupTarget {
        text = text.replaceFirst("/+$", "");
        if (!text.matches("peers|s3|s3://[\\w.-]+(/\\P{Cc}+)?|/\\P{Cc}+")) {
            throw new IllegalArgumentException("--backup-target must be " + FORMS);
        }
    }

    public boolean isPeers() {
        return text.equals("peers");
    }

    public boolean isS3() {
        return text.startsWith("s3");
    }

    /** Orders the kinds of targets by the expected speed of their link, the fastest first. */
    public int distance() {
        return isPeers() ? 0 : isS3() ? 2 : 1;
    }

    /**
     * Returns the settings of an S3 target. Without a bucket of its own, it is the folder {@code backups} beside the snapshots.
     *
     * @throws IllegalArgumentException if the options are incomplete
     */
    public S3Settings s3Settings(S3Options options) {
        if (text.equals("s3")) {
            S3Settings.Place place = options.settings().place();
            return options.at(place.bucket(), place.folder().isEmpty() ? "backups" : place.folder() + "/backups")
                    .settings();
        }
        String[] parts = text.substring("s3://".length()).split("/", 2);
        return options.at(parts[0], parts.length > 1 ? parts[1] : "").settings();
    }

    @Override
    public String toString() {
        return text;
    }
}
