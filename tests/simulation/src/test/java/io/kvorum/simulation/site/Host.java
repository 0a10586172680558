package io.kvorum.simulation.site;

import io.kvorum.membership.formation.FounderElection;
import io.kvorum.membership.formation.Vote;
import io.kvorum.membership.succession.Departure;
import io.kvorum.membership.succession.Generation;
import io.kvorum.raft.MemberId;

/** A simulated host: its disk, and the memory of its process. */
final class Host {
    final String node;
    final boolean isWitness;

    boolean isOn;
    int side;

    /** The tick until which a rollout restarts it. */
    int restartsUntil;

    /** A copy of a member's disk, which the members never confirm. */
    boolean isCopy;

    Vote vote;
    boolean knowsCluster;
    boolean hasServed;

    /** The member on its disk; null for none. */
    EtcdCluster cluster;

    MemberId member;
    int applied;
    Generation generation;
    Departure.Cause departure;

    FounderElection election;
    int startedAt;
    int searchingSince;
    boolean isSpare;
    int seatFreeSince;

    Host(String node, boolean isWitness) {
        this.node = node;
        this.isWitness = isWitness;
    }

    boolean runs(int tick) {
        return isOn && !isCopy && tick >= restartsUntil;
    }

    boolean runsMember(int tick) {
        return runs(tick) && cluster != null && departure == null;
    }

    void forget(int tick) {
        election = null;
        startedAt = tick;
        searchingSince = tick;
        seatFreeSince = tick;
        isSpare = departure != null && departure != Departure.Cause.SUPERSEDED;
    }
}
