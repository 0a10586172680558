package io.kvorum.snapshots;

import io.kvorum.snapshot.catalogue.Retention;
import io.kvorum.snapshot.catalogue.SaveProgress;
import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.s3.BucketFailure;
import io.kvorum.snapshot.s3.BucketSnapshot;
import io.kvorum.snapshot.s3.ObjectMetadata;
import io.kvorum.snapshot.s3.S3Bucket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A server's S3 operations. An S3 failure never affects the local snapshots. Blocks; thread-safe. */
final class ServerBucket {
    private static final Logger LOG = LoggerFactory.getLogger(ServerBucket.class);
    /** The maximum number of snapshots whose metadata is fetched per call, because each needs one request. */
    private static final int MAX_FETCHED = 20;

    private final SnapshotSettings settings;
    private final String node;
    private final S3ConfigSecret secret;
    /** The metadata of the snapshots in S3, keyed by location. */
    private final Map<String, ObjectMetadata> metadata = new ConcurrentHashMap<>();
    /** Listings repeat during an outage, so only the first failure is logged. */
    private final AtomicBoolean isListingFailing = new AtomicBoolean();

    ServerBucket(SnapshotSettings settings, String node, S3ConfigSecret secret) {
        this.settings = settings;
        this.node = node;
        this.secret = secret;
    }

    /**
     * The result of an S3 operation.
     *
     * @param location the bucket used; empty if S3 was not requested or the bucket is unknown
     * @param failure the reason for a failure; empty on success or if S3 was not requested
     */
    record Result(List<BucketSnapshot> snapshots, Optional<String> location, Optional<String> failure) {
        static final Result NONE = new Result(List.of(), Optional.empty(), Optional.empty());

        Result {
            snapshots = List.copyOf(snapshots);
        }
    }

    /** Uploads a snapshot, and returns those that then exceeded the retention and were deleted. Calls must not overlap. */
    Result copy(
            SavedSnapshot saved,
            BucketRequest request,
            Optional<Retention> retention,
            SaveProgress progress,
            Consumer<BucketSnapshot> uploaded) {
        return attempt(request, (bucket, options) -> {
            BucketSnapshot copy = bucket.upload(saved, done -> progress.reached(SaveProgress.Step.UPLOADING, done));
            LOG.atInfo()
                    .addKeyValue("snapshot", copy.location())
                    .addKeyValue("bytes", copy.sizeBytes())
                    .log("snapshot uploaded and verified");
            uploaded.accept(copy);
            return retention
                    .map(local -> bucket.prune(local.keeping(options.retention().orElse(local.keep()))))
                    .orElse(List.of());
        });
    }

    Result list(BucketRequest request) {
        Result result = attempt(request, (bucket, options) -> {
            List<BucketSnapshot> found = bucket.list();
            fetchMetadata(found, bucket);
            return found.stream()
                    .map(each -> each.with(metadata.getOrDefault(each.location(), ObjectMetadata.NONE)))
                    .toList();
        });
        if (result.failure().isPresent() && !isListingFailing.getAndSet(true)) {
            logFailure(result);
        } else if (result.location().isPresent() && isListingFailing.getAndSet(false)) {
            LOG.atInfo().log("the snapshots in S3 can be listed again");
        }
        return result;
    }

    /** Fetches the metadata once, because snapshots are immutable: newest first, a few per call. */
    private void fetchMetadata(List<BucketSnapshot> found, S3Bucket bucket) {
        metadata.keySet().retainAll(found.stream().map(BucketSnapshot::location).toList());
        try {
            found.reversed().stream()
                    .filter(each -> !metadata.containsKey(each.location()))
                    .limit(MAX_FETCHED)
                    .forEach(each -> metadata.put(each.location(), bucket.metadata(each.name())));
        } catch (BucketFailure e) {
            LOG.atDebug()
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to read the metadata of the snapshots in S3");
        }
    }

    Result delete(List<String> names, BucketRequest request) {
        return work(request, (bucket, options) -> {
            List<BucketSnapshot> deleted = new ArrayList<>();
            for (BucketSnapshot each : bucket.list()) {
                if (names.contains(each.name().text()) && bucket.delete(each.name(), SnapshotService.DELETE)) {
                    deleted.add(each);
                }
            }
            return deleted;
        });
    }

    Result prune(String prefix, int keep, BucketRequest request) {
        return work(
                request,
                (bucket, options) -> bucket.prune(
                        new Retention(prefix, node, options.retention().orElse(keep))
                                .orderedBy(SnapshotService.PRUNE)));
    }

    private Result work(BucketRequest request, BiFunction<S3Bucket, S3Options, List<BucketSnapshot>> work) {
        Result result = attempt(request, work);
        logFailure(result);
        return result;
    }

    private static void logFailure(Result result) {
        result.failure()
                .ifPresent(
                        reason -> LOG.atError().addKeyValue("reason", reason).log("an S3 snapshot operation failed"));
    }

    private Result attempt(BucketRequest request, BiFunction<S3Bucket, S3Options, List<BucketSnapshot>> work) {
        if (!request.isWanted().orElse(settings.isForS3())) {
            return Result.NONE;
        }
        try {
            S3Options options = options(request);
            try (var bucket = new S3Bucket(options.settings())) {
                return new Result(work.apply(bucket, options), Optional.of(bucket.location()), Optional.empty());
            }
        } catch (BucketFailure | SnapshotOperationFailed | IllegalArgumentException e) {
            return new Result(List.of(), Optional.empty(), Optional.of(String.valueOf(e.getMessage())));
        }
    }

    /** Returns the S3 options for the request. Reads the configuration Secret each time, so that changes need no restart. */
    private S3Options options(BucketRequest request) {
        S3Options given = settings.s3().under(request.options());
        return given.secret().map(name -> secret.read(name).under(given)).orElse(given);
    }
}
