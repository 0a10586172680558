package io.kvorum.membership.formation;

import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Elects the new host that creates the cluster. It needs the votes of the expected number of hosts, and each host has one vote. The caller
 * stores {@link #own} before it broadcasts it. See docs/decisions/sites.md. Deterministic, and not thread-safe.
 */
final class FounderElection {
    /** A host votes again if its candidate is silent for this long, because that host may have failed for good. */
    static final Duration VOTE_LIFETIME = Duration.ofMinutes(10);

    private static final Duration PEER_LIFETIME = Duration.ofSeconds(8);
    private static final int MAX_PEERS = 64;

    private record Peer(Vote vote, Duration heardAt) {}

    private final int expected;
    private final SortedMap<String, Peer> peers = new TreeMap<>();
    private Vote own;
    private Duration candidateHeardAt = Duration.ZERO;

    FounderElection(int expected, Vote own) {
        this.expected = expected;
        this.own = own;
    }

    Vote own() {
        return own;
    }

    /** Returns the number of new hosts that this one sees, including itself. */
    int hosts() {
        return peers.size() + 1;
    }

    /** @param now the time since this object was created */
    void hear(Vote vote, Duration now) {
        if (!vote.host().equals(own.host()) && (peers.size() < MAX_PEERS || peers.containsKey(vote.host()))) {
            peers.put(vote.host(), new Peer(vote, now));
        }
        if (vote.host().equals(own.candidate())) {
            candidateHeardAt = now;
        }
    }

    /** Updates this host's vote, and returns true if it is elected. */
    boolean step(Duration now) {
        peers.values().removeIf(peer -> now.minus(peer.heardAt()).compareTo(PEER_LIFETIME) > 0);
        if (own.isFor(own)
                && peers.values().stream()
                                        .filter(peer -> peer.vote().isFor(own))
                                        .count()
                                + 1
                        >= expected) {
            return true;
        }
        Vote lowest = peers.isEmpty() || own.host().compareTo(peers.firstKey()) < 0
                ? own
                : peers.firstEntry().getValue().vote();
        if (own.isFor(own)) {
            own = lowest.equals(own) ? own : Vote.none(own.host(), own.round() + 1);
        } else if (!own.candidate().isEmpty()) {
            own = isReleased(now) ? Vote.none(own.host(), own.round()) : own;
        } else if (lowest.equals(own) ? hosts() >= expected : lowest.isFor(lowest)) {
            own = own.to(lowest);
            candidateHeardAt = now;
        }
        return false;
    }

    private boolean isReleased(Duration now) {
        Peer candidate = peers.get(own.candidate());
        return (candidate != null && candidate.vote().round() > own.candidateRound())
                || now.minus(candidateHeardAt).compareTo(VOTE_LIFETIME) > 0;
    }
}
