package io.kvorum.snapshot.s3;

/**
 * The fate of the objects that are deleted below a prefix of a bucket.
 *
 * @param expiryDays the time for which {@link Deleted#EXPIRED_LATER} keeps them
 * @param lock describes the bucket's object lock; empty if it has none, or does not tell
 */
public record BucketVersioning(Deleted deleted, int expiryDays, String lock) {
    /** The state of a deleted object. */
    public enum Deleted {
        REMOVED,
        /** The server has created no delete marker, but does not tell if it has versioning. */
        PROBABLY_REMOVED,
        EXPIRED_LATER,
        /** The bucket keeps it, and does not tell its lifecycle rules. */
        KEPT_FOR_UNKNOWN_TIME,
        KEPT_FOREVER
    }
}
