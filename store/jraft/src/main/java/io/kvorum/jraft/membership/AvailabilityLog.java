package io.kvorum.jraft.membership;

import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the loss of the quorum or of a peer once when it begins and once when it ends. Not thread-safe. */
public final class AvailabilityLog {
    private static final Logger LOG = LoggerFactory.getLogger(AvailabilityLog.class);
    /** Shorter outages, such as an election, are not logged. */
    private static final Duration GRACE = Duration.ofSeconds(4);

    private final Function<MemberId, String> names;
    private final Function<MemberId, Optional<String>> connectFailures;
    private final LongSupplier nanoTime;
    private final Outage quorum = new Outage();
    private final Map<MemberId, Outage> peers = new HashMap<>();

    public AvailabilityLog(
            Function<MemberId, String> names,
            Function<MemberId, Optional<String>> connectFailures,
            LongSupplier nanoTime) {
        this.names = names;
        this.connectFailures = connectFailures;
        this.nanoTime = nanoTime;
    }

    /** @param members empty for a member that has not been added to its cluster yet */
    public void update(List<Member> members, boolean hasLeader) {
        peers.keySet().retainAll(members.stream().map(Member::id).toList());
        members.forEach(this::updatePeer);
        if (hasLeader) {
            quorum.end()
                    .ifPresent(duration ->
                            LOG.atInfo().addKeyValue("duration", duration).log("quorum is restored"));
        } else if (!members.isEmpty() && quorum.isNewlyDue()) {
            LOG.atWarn().log("no quorum: writes fail until a majority of the servers is running");
        }
    }

    private void updatePeer(Member member) {
        Outage outage = peers.computeIfAbsent(member.id(), _ -> new Outage());
        Optional<String> failure = connectFailures.apply(member.id());
        if (failure.isEmpty()) {
            outage.end()
                    .ifPresent(duration -> LOG.atInfo()
                            .addKeyValue("member", names.apply(member.id()))
                            .addKeyValue("duration", duration)
                            .log("an etcd member is reachable again"));
        } else if (outage.isNewlyDue()) {
            LOG.atWarn()
                    .addKeyValue("member", names.apply(member.id()))
                    .addKeyValue("address", member.peerAddress().getHostString())
                    .addKeyValue("reason", failure.get())
                    .log("cannot connect to an etcd member");
        }
    }

    private final class Outage {
        private boolean isOngoing;
        private boolean isLogged;
        private long sinceNanos;

        /** Records that the outage is ongoing. Returns true once, when it has outlasted the grace period. */
        boolean isNewlyDue() {
            long now = nanoTime.getAsLong();
            sinceNanos = isOngoing ? sinceNanos : now;
            isOngoing = true;
            boolean isDue = !isLogged && now - sinceNanos >= GRACE.toNanos();
            isLogged |= isDue;
            return isDue;
        }

        /** Ends the outage, and returns its duration if it was logged. */
        Optional<Duration> end() {
            boolean wasLogged = isLogged;
            isOngoing = false;
            isLogged = false;
            long seconds = Duration.ofNanos(nanoTime.getAsLong() - sinceNanos).toSeconds();
            return wasLogged ? Optional.of(Duration.ofSeconds(seconds)) : Optional.empty();
        }
    }
}
