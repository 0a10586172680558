package io.kvorum.status.doctor.facts;

import java.util.List;

/**
 * A running server's configuration and its view of the other servers.
 *
 * @param members empty without embedded etcd
 * @param otherServers their IP addresses
 */
public record ServerReport(ServerProfile profile, List<Member> members, List<String> otherServers) {
    public ServerReport {
        members = List.copyOf(members);
        otherServers = List.copyOf(otherServers);
    }

    /** An etcd member. {@code node} is empty if it has never started. */
    public record Member(String id, String node, String address, boolean isLearner) {}
}
