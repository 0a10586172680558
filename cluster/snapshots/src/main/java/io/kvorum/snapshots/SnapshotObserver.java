package io.kvorum.snapshots;

import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.s3.BucketSnapshot;
import java.time.Duration;

/** Receives the results of snapshot operations. Called on the saving thread; must not throw or block. */
public interface SnapshotObserver {
    void saved(SavedSnapshot snapshot, Duration took);

    void failed(FailedSnapshot failed, Duration took);

    void uploaded(BucketSnapshot copy, Duration took);

    void uploadFailed(FailedSnapshot failed, Duration took);

    void deleted(SavedSnapshot snapshot);

    void deleted(BucketSnapshot copy);
}
