package io.kvorum.apiserver.stale;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apiserver.authz.Authorized;
import io.kvorum.registry.Registry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Applies {@link StaleReads} to one open watch. When the quorum is lost, a watch of the most recent state fails, and a watch from a
 * resourceVersion gets no bookmarks, which would suggest that it is up to date. Thread-safe.
 */
public final class WatchGuard {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    private final Registry registry;
    private final StaleReads staleReads;
    private final Authorized request;
    private final boolean isOfAnyVersion;
    private final boolean needsQuorum;

    public WatchGuard(Registry registry, Authorized request, String resourceVersion) {
        this.registry = registry;
        this.staleReads = new StaleReads(registry);
        this.request = request;
        this.isOfAnyVersion = resourceVersion.equals("0");
        this.needsQuorum = resourceVersion.isEmpty() && !staleReads.areToleratedBy(request);
    }

    /** See {@link StaleReads#checkComplete}. */
    public void checkComplete(List<String> unreadable) {
        staleReads.checkComplete(request, unreadable);
    }

    /** Returns the error with which the watch must end now, if any. */
    public Optional<ApiException> rejection() {
        Instant staleSince = needsQuorum ? registry.staleSince() : null;
        return Optional.ofNullable(staleSince).map(staleReads::rejection);
    }

    public boolean allowsBookmark() {
        return isOfAnyVersion || !registry.isStale() || staleReads.areToleratedBy(request);
    }

    /** Shortens a wait for events, so that the next check of {@link #rejection} is in time. */
    public Duration limit(Duration idleTime) {
        return needsQuorum && idleTime.compareTo(CHECK_INTERVAL) > 0 ? CHECK_INTERVAL : idleTime;
    }
}
