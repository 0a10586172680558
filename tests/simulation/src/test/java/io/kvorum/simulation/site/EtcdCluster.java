package io.kvorum.simulation.site;

import io.kvorum.membership.Seat;
import io.kvorum.membership.succession.Generation;
import io.kvorum.raft.MemberId;
import io.kvorum.site.Rollout;
import io.kvorum.site.RolloutSteps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The committed state of one simulated etcd cluster. A majority of its voters on one side of the network can change it. */
final class EtcdCluster {
    final String id;
    Generation generation;
    final Set<MemberId> past = new HashSet<>();
    final List<Integer> writes;
    final Map<MemberId, Seat> members = new LinkedHashMap<>();

    Rollout rollout;

    /** The leader, and its memory. */
    Host leader;

    final Map<MemberId, Integer> silentSince = new HashMap<>();
    RolloutSteps steps;

    EtcdCluster(String id, Generation generation, List<Integer> writes) {
        this.id = id;
        this.generation = generation;
        this.writes = new ArrayList<>(writes);
    }

    void put(MemberId member, String node, boolean isWitness, boolean isLearner) {
        past.add(member);
        members.put(member, new Seat(member, node, isWitness, isLearner, null, false));
    }

    boolean hasVoter(Host host) {
        return host.cluster == this
                && members.containsKey(host.member)
                && !members.get(host.member).isLearner();
    }

    long voters() {
        return members.values().stream().filter(seat -> !seat.isLearner()).count();
    }

    /** Returns the number of further failures that these hosts tolerate; negative without a quorum. */
    long tolerance(List<Host> running) {
        return running.stream().filter(this::hasVoter).count() - (voters() / 2 + 1);
    }
}
