package io.kvorum.status;

import java.util.List;

/** Counts the servers that vote: all of them except learners and those without an etcd member. */
record ServerCount(int voters, int reachable, int connected) {
    ServerCount(List<Observation.Server> servers) {
        this(
                (int) servers.stream().filter(ServerCount::isVoter).count(),
                (int) servers.stream()
                        .filter(server -> isVoter(server) && server.isReachable())
                        .count(),
                (int) servers.stream()
                        .filter(server -> isVoter(server) && server.isConnected())
                        .count());
    }

    static boolean isVoter(Observation.Server server) {
        return !server.member().isLearner() && server.member().kind() != DatastoreProbe.Kind.WITHOUT_ETCD;
    }

    int majority() {
        return voters / 2 + 1;
    }

    boolean hasReachableMajority() {
        return reachable >= majority();
    }
}
