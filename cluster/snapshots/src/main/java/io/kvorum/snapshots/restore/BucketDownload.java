package io.kvorum.snapshots.restore;

import io.kvorum.snapshot.bbolt.SnapshotDamaged;
import io.kvorum.snapshot.bbolt.SnapshotInaccessible;
import io.kvorum.snapshot.catalogue.SnapshotMatch;
import io.kvorum.snapshot.s3.BucketFailure;
import io.kvorum.snapshot.s3.BucketSnapshot;
import io.kvorum.snapshot.s3.S3Bucket;
import io.kvorum.snapshots.S3Options;
import io.kvorum.snapshots.SnapshotOperationFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Consumer;

/** Resolves a snapshot name and downloads it from S3 for a restore. Not thread-safe. */
public final class BucketDownload {
    private static final String SCHEME = "s3://";

    private final S3Options options;
    private final Consumer<String> notes;

    /** @param notes receives the resolved snapshot name and the download path */
    public BucketDownload(S3Options options, Consumer<String> notes) {
        this.options = options;
        this.notes = notes;
    }

    /** Returns true for a URL such as {@code s3://bucket/folder/name}, which lacks only the credentials. */
    public static boolean isAddress(String text) {
        return text.startsWith(SCHEME);
    }

    /** @param location its location in the bucket */
    public record Copy(Path file, String location) {}

    /**
     * Downloads a snapshot.
     *
     * @param text a name, a name prefix or a date, or a URL that ends in one of these
     * @return the downloaded copy
     * @throws SnapshotOperationFailed if no snapshot matches, or the download fails
     */
    public Copy fetch(String text, Path directory) {
        try (var bucket = new S3Bucket(placed(text).settings())) {
            String name = Path.of(text).getFileName().toString();
            BucketSnapshot found = find(name, bucket);
            notes.accept("fetching %s, %d bytes".formatted(found.location(), found.sizeBytes()));
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            Path target = directory.resolve(found.name().text());
            bucket.download(found.name(), target);
            return new Copy(target, found.location());
        } catch (BucketFailure | SnapshotDamaged | SnapshotInaccessible | IllegalArgumentException e) {
            throw new SnapshotOperationFailed(String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw new SnapshotOperationFailed("cannot create the directory %s: %s".formatted(directory, e), e);
        }
    }

    private S3Options placed(String text) {
        if (!isAddress(text)) {
            return options;
        }
        String place = text.substring(SCHEME.length());
        int bucketEnd = place.indexOf('/');
        int nameStart = place.lastIndexOf('/') + 1;
        if (bucketEnd < 1 || nameStart == place.length()) {
            throw new SnapshotOperationFailed(
                    "a snapshot URL must be s3://BUCKET/FOLDER/NAME or s3://BUCKET/NAME, not \"%s\"".formatted(text));
        }
        return options.at(
                place.substring(0, bucketEnd), place.substring(bucketEnd, Math.max(bucketEnd, nameStart - 1)));
    }

    private BucketSnapshot find(String text, S3Bucket bucket) {
        List<BucketSnapshot> all = bucket.list();
        return switch (SnapshotMatch.of(
                text,
                all,
                ZoneId.systemDefault(),
                each -> bucket.metadata(each.name()).data())) {
            case SnapshotMatch.Found<BucketSnapshot> found -> {
                if (!found.isExact()) {
                    notes.accept("\"%s\" resolves to %s, the newest match, taken %s"
                            .formatted(
                                    text,
                                    found.snapshot().name(),
                                    found.snapshot().createdAt()));
                }
                found.snapshot()
                        .with(bucket.metadata(found.snapshot().name()))
                        .warning()
                        .ifPresent(notes);
                yield found.snapshot();
            }
            case SnapshotMatch.Missing<BucketSnapshot> missing ->
                throw new SnapshotOperationFailed(
                        "no snapshot matches the name or date \"%s\" in %s; there are %d, the newest is %s"
                                .formatted(
                                        text,
                                        bucket.location(),
                                        missing.candidates().size(),
                                        missing.candidates().isEmpty()
                                                ? "none"
                                                : missing.candidates()
                                                        .getFirst()
                                                        .name()));
        };
    }
}
