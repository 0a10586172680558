package io.kvorum.network.proxy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Receives the result of each sync of the Service rules, on the service proxy's thread. Implementations do not block. */
public interface SyncListener {
    /** @param triggerTimes the times of the pod and Service changes that this sync put into effect */
    void synced(Duration duration, List<Instant> triggerTimes);

    void failed(Duration duration);
}
