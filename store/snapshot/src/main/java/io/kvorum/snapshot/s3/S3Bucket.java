package io.kvorum.snapshot.s3;

import io.kvorum.files.AtomicFile;
import io.kvorum.nodestate.replaced.Erasure;
import io.kvorum.nodestate.replaced.Grounds;
import io.kvorum.snapshot.bbolt.SnapshotDamaged;
import io.kvorum.snapshot.catalogue.Retention;
import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.catalogue.SnapshotCatalogue;
import io.kvorum.snapshot.catalogue.SnapshotName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;

/**
 * The snapshots in a bucket, stored as {@code <prefix>/<name>} with metadata that identifies the content, node and token. Thread-safe;
 * every call is limited by the configured timeout.
 */
public final class S3Bucket implements AutoCloseable {
    static final String SUM = "kvorum-sha256";
    /** The prefix under which K3s stores a snapshot's metadata, as an object of the same name. */
    private static final String K3S_METADATA = ".metadata/";
    /** An ETag that is derived from the content, of a simple or a multipart upload. Other ETags cannot be verified. */
    private static final Pattern TELLING_TAG = Pattern.compile("[0-9a-f]{32}(-\\d+)?");

    private static final int MAX_LISTED = 100_000;

    private final S3Settings settings;
    private final SdkHttpClient http;
    private final S3Client client;

    /** @throws BucketFailure if the settings are invalid, such as a malformed CA */
    public S3Bucket(S3Settings settings) {
        this.settings = settings;
        this.http = S3Clients.http(settings.connection());
        this.client = S3Clients.client(settings, http);
    }

    /**
     * Uploads a snapshot and verifies it. Incomplete uploads with the same node and prefix are deleted first, so two such uploads must
     * not run concurrently.
     *
     * @param progress receives the number of uploaded bytes
     * @throws BucketFailure if the request is rejected or times out, or the stored object differs
     */
    public BucketSnapshot upload(SavedSnapshot snapshot, LongConsumer progress) {
        SnapshotName name = snapshot.name();
        Deadline deadline = Deadline.in(settings.timeout());
        return attempt("upload " + name, () -> {
            Map<String, String> metadata = new TreeMap<>();
            metadata.put(SUM, Checksums.sha256(snapshot.file()));
            snapshot.particulars().map(ObjectMetadata::headers).ifPresent(metadata::putAll);
            new IncompleteUploads(client, bucket(), deadline)
                    .abortBefore(settings.place().prefix(), name);
            String tag = new Upload(client, bucket(), key(name), snapshot.file(), deadline).send(metadata, progress);
            try {
                verify(snapshot, tag, deadline);
            } catch (BucketFailure damaged) {
                discard(snapshot, damaged);
                throw damaged;
            }
            return new BucketSnapshot(name, settings, snapshot.sizeBytes(), snapshot.createdAt(), "")
                    .with(ObjectMetadata.parse(metadata));
        });
    }

    /** Deletes a damaged upload, which would otherwise count towards the retention and be selected for a restore. */
    private void discard(SavedSnapshot snapshot, BucketFailure damaged) {
        try {
            delete(snapshot.name(), new Grounds.OtherCopy(snapshot.file().toString()));
        } catch (BucketFailure e) {
            damaged.addSuppressed(e);
        }
    }

    private void verify(SavedSnapshot snapshot, String tag, Deadline deadline) throws IOException {
        HeadObjectResponse found = client.headObject(
                request -> request.bucket(bucket()).key(key(snapshot.name())).overrideConfiguration(deadline::limit));
        Long size = found.contentLength();
        if (size != null && size != snapshot.sizeBytes()) {
            throw new BucketFailure(
                    "the object in the bucket has %d of %d bytes".formatted(size, snapshot.sizeBytes()));
        }
        String foundTag = found.eTag() == null ? "" : found.eTag().replace("\"", "");
        boolean isTelling = size != null
                && TELLING_TAG.matcher(foundTag).matches()
                && found.serverSideEncryption() != ServerSideEncryption.AWS_KMS
                && found.serverSideEncryption() != ServerSideEncryption.AWS_KMS_DSSE;
        if (!(isTelling && foundTag.equals(tag))) {
            readBack(snapshot, deadline);
        }
    }

    /** Verifies the object by downloading it, for servers that use custom ETags or report no size. */
    private void readBack(SavedSnapshot snapshot, Deadline deadline) throws IOException {
        String found = client.getObject(
                request -> request.bucket(bucket()).key(key(snapshot.name())).overrideConfiguration(deadline::limit),
                (response, in) -> Checksums.sha256(in));
        if (!found.equals(Checksums.sha256(snapshot.file()))) {
            throw new BucketFailure("the object in the bucket differs from the uploaded file");
        }
    }

    /** The snapshots, oldest first. */
    public List<BucketSnapshot> list() {
        Deadline deadline = Deadline.in(settings.timeout());
        return attempt("list " + location(), () -> {
            List<BucketSnapshot> found = new ArrayList<>();
            requests(deadline)
                    .list(
                            settings.place().prefix(),
                            "/",
                            page -> page.contents().stream()
                                    .limit(MAX_LISTED - found.size())
                                    .forEach(each -> snapshot(each).ifPresent(found::add)));
            found.sort(Comparator.comparing(BucketSnapshot::createdAt).thenComparing(BucketSnapshot::name));
            return found;
        });
    }

    private Optional<BucketSnapshot> snapshot(S3Object object) {
        try {
            var name = new SnapshotName(
                    object.key().substring(settings.place().prefix().length()));
            Instant createdAt = name.takenAt()
                    .or(() -> Optional.ofNullable(object.lastModified()))
                    .orElse(Instant.EPOCH);
            long size = Optional.ofNullable(object.size()).orElse(0L);
            return Optional.of(new BucketSnapshot(name, settings, size, createdAt, ""));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Fetches a snapshot's metadata, which a listing does not include. */
    public ObjectMetadata metadata(SnapshotName name) {
        Deadline deadline = Deadline.in(settings.timeout());
        return attempt("read the metadata of " + name, () -> {
            try {
                return ObjectMetadata.parse(client.headObject(request ->
                                request.bucket(bucket()).key(key(name)).overrideConfiguration(deadline::limit))
                        .metadata());
            } catch (NoSuchKeyException _) {
                return ObjectMetadata.NONE;
            }
        });
    }

    /**
     * Deletes the snapshot and K3s's metadata object for it.
     *
     * @return whether it existed
     */
    public boolean delete(SnapshotName name, Grounds grounds) {
        Deadline deadline = Deadline.in(settings.timeout());
        return attempt("delete " + name, () -> {
            try {
                client.headObject(
                        request -> request.bucket(bucket()).key(key(name)).overrideConfiguration(deadline::limit));
            } catch (NoSuchKeyException e) {
                return false;
            }
            Erasure.erase("snapshot %s in %s".formatted(name, location()), grounds, () -> {
                for (String key : List.of(settings.place().prefix() + K3S_METADATA + name.text(), key(name))) {
                    requests(deadline).delete(key);
                }
            });
            return true;
        });
    }

    /** Deletes the snapshots that the retention policy selects, and returns them. */
    public List<BucketSnapshot> prune(Retention retention) {
        List<BucketSnapshot> old =
                retention.expired(list(), each -> metadata(each.name()).data(), _ -> true);
        return retention.erase(location(), old, this::delete);
    }

    /**
     * Downloads a snapshot. The file appears only when it is complete.
     *
     * @param target is replaced if it exists, unless it is an intact snapshot
     */
    public void download(SnapshotName name, Path target) {
        Deadline deadline = Deadline.in(settings.timeout());
        Path part = target.resolveSibling(target.getFileName() + ".part");
        attempt("download " + name, () -> {
            try {
                client.getObject(
                        request -> request.bucket(bucket()).key(key(name)).overrideConfiguration(deadline::limit),
                        new Download(part));
                if (Files.exists(target) && SnapshotCatalogue.isIntact(target) && Files.mismatch(part, target) >= 0) {
                    throw new BucketFailure(
                            "it differs from the intact snapshot %s; restore that file by its path, or move it away"
                                    .formatted(target));
                }
                AtomicFile.publish(part, target);
                return true;
            } finally {
                deleteQuietly(part);
            }
        });
    }

    private static void deleteQuietly(Path part) {
        try {
            Files.deleteIfExists(part);
        } catch (IOException e) {
            // the next download overwrites the file
        }
    }

    private <T> T attempt(String what, Work<T> work) {
        try {
            return work.run();
        } catch (AwsServiceException e) {
            String code = e.awsErrorDetails() == null ? "" : e.awsErrorDetails().errorCode();
            String message =
                    e.awsErrorDetails() == null ? "" : e.awsErrorDetails().errorMessage();
            throw failure(what, "status %d %s: %s".formatted(e.statusCode(), code, message), e);
        } catch (SdkException e) {
            throw damage(e)
                    .<RuntimeException>map(each -> each)
                    .orElseGet(() -> failure(what, String.valueOf(e.getMessage()), e));
        } catch (BucketFailure e) {
            throw failure(what, String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw failure(what, String.valueOf(e), e);
        }
    }

    /** Searches the chain of causes, because the SDK wraps its readers' exceptions more than once. */
    private static Optional<SnapshotDamaged> damage(SdkException failure) {
        return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .filter(SnapshotDamaged.class::isInstance)
                .map(SnapshotDamaged.class::cast)
                .findFirst();
    }

    private BucketFailure failure(String what, String found, Exception cause) {
        return new BucketFailure(
                "could not %s (bucket %s at %s): %s"
                        .formatted(what, bucket(), settings.connection().route(), found),
                cause);
    }

    /** The requests of one operation. */
    private interface Work<T> {
        T run() throws IOException;
    }

    private S3Requests requests(Deadline deadline) {
        return new S3Requests(client, bucket(), deadline::limit);
    }

    private String bucket() {
        return settings.place().bucket();
    }

    private String key(SnapshotName name) {
        return settings.place().prefix() + name.text();
    }

    /** The location of the snapshots. */
    public String location() {
        return "s3://" + bucket() + "/" + settings.place().folder();
    }

    @Override
    public void close() {
        client.close();
        http.close();
    }
}
