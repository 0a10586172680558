package io.kvorum.snapshot.s3;

import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;

/**
 * The requests to one bucket to which implementations of S3 respond differently. Thread-safe.
 *
 * @param limit sets the timeout of a request
 */
record S3Requests(S3Client client, String bucket, Consumer<AwsRequestOverrideConfiguration.Builder> limit) {
    private static final int MAX_PAGES = 1000;

    /** Returns true if the object of a request does not exist. Not every server names that {@code NoSuchKey}. */
    static boolean isMissing(SdkException failure) {
        return failure instanceof AwsServiceException rejection
                && rejection.statusCode() == 404
                && !code(rejection).equals("NoSuchBucket");
    }

    static String code(AwsServiceException rejection) {
        return rejection.awsErrorDetails() == null
                        || rejection.awsErrorDetails().errorCode() == null
                ? ""
                : rejection.awsErrorDetails().errorCode();
    }

    /**
     * Also succeeds if the object does not exist, to which Google Cloud Storage responds with 404.
     *
     * @return the ID of the delete marker, if the bucket has kept the object as a noncurrent version
     */
    Optional<String> delete(String key) {
        try {
            var response = client.deleteObject(
                    request -> request.bucket(bucket).key(key).overrideConfiguration(limit));
            return Optional.of(Objects.requireNonNullElse(response.versionId(), "null"))
                    .filter(_ -> Boolean.TRUE.equals(response.deleteMarker()));
        } catch (SdkException e) {
            if (!isMissing(e)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Passes all pages of a listing, or fails. */
    void list(String prefix, @Nullable String delimiter, Consumer<ListObjectsV2Response> pages) {
        String next = null;
        for (int count = 0; count < MAX_PAGES; count++) {
            String from = next;
            ListObjectsV2Response page = client.listObjectsV2(request -> request.bucket(bucket)
                    .prefix(prefix)
                    .delimiter(delimiter)
                    .continuationToken(from)
                    .overrideConfiguration(limit));
            pages.accept(page);
            if (!Boolean.TRUE.equals(page.isTruncated())) {
                return;
            }
            next = page.nextContinuationToken();
            if (next == null || next.isEmpty() || next.equals(from)) {
                throw new BucketFailure(
                        "the listing of %s is incomplete, because the server does not support ListObjectsV2"
                                .formatted(prefix));
            }
        }
        throw new BucketFailure("the listing of %s is too long".formatted(prefix));
    }
}
