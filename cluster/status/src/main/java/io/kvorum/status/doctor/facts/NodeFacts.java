package io.kvorum.status.doctor.facts;

import java.util.List;

/**
 * The fields of a Node that the checks use.
 *
 * @param address its InternalIP; empty if it has none
 * @param vxlanAddress the address of its VXLAN device; empty with another pod network
 * @param joinHost the host in its {@code --server}; empty if it has none
 * @param conditions the types of the conditions that are true
 */
public record NodeFacts(String name, String address, String vxlanAddress, String joinHost, List<String> conditions) {
    public NodeFacts {
        conditions = List.copyOf(conditions);
    }
}
