package io.kvorum.snapshot.s3;

import io.kvorum.snapshot.s3.BucketVersioning.Deleted;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.DefaultRetention;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.LifecycleRuleAndOperator;
import software.amazon.awssdk.services.s3.model.LifecycleRuleFilter;
import software.amazon.awssdk.services.s3.model.NoncurrentVersionExpiration;
import software.amazon.awssdk.services.s3.model.ObjectLockConfiguration;
import software.amazon.awssdk.services.s3.model.ObjectLockEnabled;

/**
 * Deletes a test object, and reads the bucket's versioning, lifecycle rules and object lock. A provider may deny or lack each of those
 * calls; the response to the deletion then still shows versioning. Used once.
 */
record VersioningProbe(S3Requests requests, String key) {
    BucketVersioning run() {
        Optional<String> version = optional(() -> requests.client()
                .headObject(
                        request -> request.bucket(requests.bucket()).key(key).overrideConfiguration(requests.limit()))
                .versionId());
        Optional<String> marker = requests.delete(key);
        if (marker.isPresent()) {
            // Without its marker, a locked version would become the current one again.
            version.filter(this::deleteVersion).flatMap(_ -> marker).ifPresent(this::deleteVersion);
        }
        Optional<Boolean> isEnabled = optional(() -> requests.client()
                        .getBucketVersioning(
                                request -> request.bucket(requests.bucket()).overrideConfiguration(requests.limit()))
                        .status()
                == BucketVersioningStatus.ENABLED);
        String lock = optional(() -> requests.client()
                        .getObjectLockConfiguration(
                                request -> request.bucket(requests.bucket()).overrideConfiguration(requests.limit()))
                        .objectLockConfiguration())
                .map(VersioningProbe::describe)
                .orElse("");
        // With suspended versioning, the marker has the ID "null" and replaces the object.
        if (isEnabled.orElse(false)
                || !lock.isEmpty()
                || marker.filter(id -> !id.equals("null")).isPresent()) {
            return ofVersionedBucket(lock);
        }
        return new BucketVersioning(isEnabled.isPresent() ? Deleted.REMOVED : Deleted.PROBABLY_REMOVED, 0, lock);
    }

    private boolean deleteVersion(String id) {
        return optional(() -> requests.client()
                        .deleteObject(request -> request.bucket(requests.bucket())
                                .key(key)
                                .versionId(id)
                                .overrideConfiguration(requests.limit())))
                .isPresent();
    }

    private BucketVersioning ofVersionedBucket(String lock) {
        try {
            List<LifecycleRule> rules = requests.client()
                    .getBucketLifecycleConfiguration(
                            request -> request.bucket(requests.bucket()).overrideConfiguration(requests.limit()))
                    .rules();
            OptionalInt days = rules.stream()
                    .filter(this::expiresAllVersions)
                    .mapToInt(rule -> rule.noncurrentVersionExpiration().noncurrentDays())
                    .min();
            return new BucketVersioning(
                    days.isPresent() ? Deleted.EXPIRED_LATER : Deleted.KEPT_FOREVER, days.orElse(0), lock);
        } catch (SdkException e) {
            boolean hasNoRules = e instanceof AwsServiceException rejection
                    && S3Requests.code(rejection).equals("NoSuchLifecycleConfiguration");
            return new BucketVersioning(hasNoRules ? Deleted.KEPT_FOREVER : Deleted.KEPT_FOR_UNKNOWN_TIME, 0, lock);
        }
    }

    /** A rule that retains some newer versions expires nothing, because no object is written twice. */
    @SuppressWarnings("deprecation") // Rules of older tools have their prefix outside the filter.
    private boolean expiresAllVersions(LifecycleRule rule) {
        NoncurrentVersionExpiration expiry = rule.noncurrentVersionExpiration();
        LifecycleRuleFilter filter = Objects.requireNonNullElse(
                rule.filter(), LifecycleRuleFilter.builder().build());
        LifecycleRuleAndOperator all = Objects.requireNonNullElse(
                filter.and(), LifecycleRuleAndOperator.builder().build());
        return rule.status() == ExpirationStatus.ENABLED
                && expiry != null
                && expiry.noncurrentDays() != null
                && Objects.requireNonNullElse(expiry.newerNoncurrentVersions(), 0) == 0
                && filter.tag() == null
                && all.tags().isEmpty()
                && Stream.of(
                                filter.objectSizeGreaterThan(),
                                filter.objectSizeLessThan(),
                                all.objectSizeGreaterThan(),
                                all.objectSizeLessThan())
                        .allMatch(size -> size == null || size == 0)
                && Stream.of(rule.prefix(), filter.prefix(), all.prefix())
                        .allMatch(prefix -> prefix == null || key.startsWith(prefix));
    }

    private static String describe(ObjectLockConfiguration lock) {
        if (lock.objectLockEnabled() != ObjectLockEnabled.ENABLED) {
            return "";
        }
        DefaultRetention retention = lock.rule() == null ? null : lock.rule().defaultRetention();
        if (retention == null) {
            return "object lock without a default retention";
        }
        return retention.years() == null
                ? "object lock for %d days".formatted(retention.days())
                : "object lock for %d years".formatted(retention.years());
    }

    private static <T> Optional<T> optional(Supplier<T> request) {
        try {
            return Optional.ofNullable(request.get());
        } catch (SdkException _) {
            return Optional.empty();
        }
    }
}
