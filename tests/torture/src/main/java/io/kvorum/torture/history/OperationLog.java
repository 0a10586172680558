package io.kvorum.torture.history;

import java.util.ArrayList;
import java.util.List;

/** All requests and responses of the clients in one round. Thread-safe. */
public final class OperationLog {
    private final Violations verdict;
    private final WatchHistory chronicle;
    private final List<Operation> deeds = new ArrayList<>();
    private final List<LeaseStory> leases = new ArrayList<>();

    public OperationLog(Violations verdict) {
        this.verdict = verdict;
        this.chronicle = new WatchHistory(verdict);
    }

    /**
     * A lease as its holder knows it.
     *
     * @param key the attached key
     * @param renewedAt the start of the last call that granted or renewed it
     * @param ttlSeconds the lifetime guaranteed from that time
     * @param givenUpAt the time from which the holder may have revoked it; Long.MAX_VALUE for never
     */
    public record LeaseStory(long id, String key, long renewedAt, long ttlSeconds, long givenUpAt) {}

    public Violations verdict() {
        return verdict;
    }

    public WatchHistory chronicle() {
        return chronicle;
    }

    public synchronized void note(Operation deed) {
        deeds.add(deed);
    }

    public synchronized void note(LeaseStory story) {
        leases.add(story);
    }

    public synchronized List<Operation> deeds() {
        return List.copyOf(deeds);
    }

    public synchronized List<LeaseStory> leases() {
        return List.copyOf(leases);
    }
}
