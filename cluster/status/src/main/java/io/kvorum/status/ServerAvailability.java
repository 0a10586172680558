package io.kvorum.status;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The servers that do not respond, and those that vote, by name.
 *
 * @param voters empty if the datastore does not depend on a majority of the servers
 */
public record ServerAvailability(Set<String> unreachable, Set<String> voters) {
    public static final ServerAvailability UNKNOWN = new ServerAvailability(Set.of(), Set.of());

    static ServerAvailability of(List<Observation.Server> servers, boolean isReplicated) {
        return new ServerAvailability(
                servers.stream()
                        .filter(server -> !server.isReachable())
                        .map(Observation.Server::name)
                        .collect(Collectors.toSet()),
                servers.stream()
                        .filter(server -> isReplicated && ServerCount.isVoter(server))
                        .map(Observation.Server::name)
                        .collect(Collectors.toSet()));
    }

    public boolean hasQuorumWithout(String node) {
        return !voters.contains(node)
                || voters.stream()
                                .filter(voter -> !voter.equals(node) && !unreachable.contains(voter))
                                .count()
                        > voters.size() / 2;
    }
}
