package io.kvorum.snapshot.s3;

import io.kvorum.model.EnvironmentFailed;

/** A failed S3 operation. The message gives the operation and the cause. */
public final class BucketFailure extends EnvironmentFailed {
    private static final long serialVersionUID = 1L;

    BucketFailure(String message) {
        super(message);
    }

    BucketFailure(String message, Throwable cause) {
        super(message, cause);
    }
}
