package io.kvorum.snapshots;

import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.s3.BucketSnapshot;
import java.time.Duration;

/** Receives the results of snapshot operations. Called on the saving thread; must not throw or block. */
public interface SnapshotObserver {
    default void saved(SavedSnapshot snapshot, Duration took) {}

    default void failed(FailedSnapshot failed, Duration took) {}

    default void uploaded(BucketSnapshot copy, Duration took) {}

    default void uploadFailed(FailedSnapshot failed, Duration took) {}

    default void restoreTested(SavedSnapshot snapshot, RestoreTestResult result) {}

    default void deleted(SavedSnapshot snapshot) {}

    default void deleted(BucketSnapshot copy) {}
}
