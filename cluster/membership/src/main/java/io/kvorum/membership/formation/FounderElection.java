package io.kvorum.membership.formation;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Elects the new host that creates the cluster: the one with the newest backup, if any has one. It needs the votes of the expected number of
 * hosts, and each host has one vote. The caller stores {@link #own} before it broadcasts it. See docs/decisions/sites.md. Deterministic, and
 * not thread-safe.
 */
public final class FounderElection {
    /** A host votes again if its candidate is silent for this long, because that host may have failed for good. */
    static final Duration VOTE_LIFETIME = Duration.ofMinutes(10);

    private static final Duration PEER_LIFETIME = Duration.ofSeconds(8);
    private static final int MAX_PEERS = 64;

    /**
     * The part that a host takes.
     *
     * @param knowsCluster true for a spare. Its cluster may only be off, so it helps to restore one, but never to create an empty one.
     */
    public record Elector(boolean isWitness, boolean knowsCluster) {}

    private record Peer(Vote vote, Duration heardAt) {}

    private final int expected;
    private final Elector elector;
    private final Map<String, Peer> peers = new TreeMap<>();

    private Vote own;
    private Duration candidateHeardAt = Duration.ZERO;

    public FounderElection(int expected, Elector elector, Vote own) {
        this.expected = expected;
        this.elector = elector;
        this.own = own;
    }

    public Vote own() {
        return own;
    }

    /** Returns the number of new hosts that this one sees, including itself. */
    int hosts() {
        return peers.size() + 1;
    }

    /** Returns the state of the host that has precedence. */
    Vote first() {
        return Stream.concat(Stream.of(own), peers.values().stream().map(Peer::vote))
                .min(Vote.PRECEDENCE)
                .orElseThrow();
    }

    /** Returns false while this host must not broadcast its vote. */
    public boolean takesPart() {
        return !elector.knowsCluster() || first().backup() != Vote.NO_BACKUP;
    }

    /** @param now the time since this object was created */
    public void hear(Vote vote, Duration now) {
        if (!vote.host().equals(own.host()) && (peers.size() < MAX_PEERS || peers.containsKey(vote.host()))) {
            peers.put(vote.host(), new Peer(vote, now));
        }
        if (vote.host().equals(own.candidate())) {
            candidateHeardAt = now;
        }
    }

    /**
     * Updates this host's vote, and returns true if it is elected.
     *
     * @param backup see {@link Vote#backup}
     */
    public boolean step(long backup, Duration now) {
        peers.values().removeIf(peer -> now.minus(peer.heardAt()).compareTo(PEER_LIFETIME) > 0);
        if (backup != own.backup()) {
            own = (own.isFor(own) ? own.withdrawn() : own).with(backup);
        }
        Vote first = first();
        if (own.isFor(own)) {
            if (first.backup() == own.backup()
                    && peers.values().stream()
                                            .filter(peer -> peer.vote().isFor(own))
                                            .count()
                                    + 1
                            >= expected) {
                return true;
            }
            own = first.equals(own) ? own : own.withdrawn();
        } else if (!own.candidate().isEmpty()) {
            own = isReleased(now) ? own.withdrawn() : own;
        } else if (takesPart() && (first.equals(own) ? mayStand() : first.isFor(first))) {
            own = own.to(first);
            candidateHeardAt = now;
        }
        return false;
    }

    private boolean mayStand() {
        return hosts() >= expected && !elector.isWitness() && own.backup() != Vote.UNDECIDED;
    }

    private boolean isReleased(Duration now) {
        Peer candidate = peers.get(own.candidate());
        return (candidate != null && candidate.vote().round() > own.candidateRound())
                || now.minus(candidateHeardAt).compareTo(VOTE_LIFETIME) > 0;
    }
}
