package io.kvorum.engine.request;

import io.kvorum.raft.Leadership;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tracks whether this member sees a quorum, and when it lost it. Thread-safe. */
public final class Quorum {
    private final InstantSource clock;
    private @Nullable Instant lostAt;
    private Instant lastContact;

    public Quorum(InstantSource clock) {
        this.clock = clock;
        this.lastContact = clock.instant();
        this.lostAt = lastContact;
    }

    public synchronized void heard(Leadership leadership) {
        if (leadership.leader() == null) {
            lost();
        } else {
            confirmed();
        }
    }

    /** Records that a read barrier succeeded or a leader was elected. */
    synchronized void confirmed() {
        lastContact = clock.instant();
        lostAt = null;
    }

    synchronized Instant lost() {
        if (lostAt == null) {
            lostAt = clock.instant();
            lastContact = lostAt;
        }
        return lostAt;
    }

    public synchronized Optional<Instant> lostAt() {
        return Optional.ofNullable(lostAt);
    }

    public synchronized Instant lastContact() {
        return lostAt == null ? clock.instant() : lastContact;
    }
}
