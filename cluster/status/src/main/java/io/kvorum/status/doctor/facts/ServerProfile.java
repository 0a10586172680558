package io.kvorum.status.doctor.facts;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The part of a server's configuration that is compared with the other servers. It contains no secrets.
 *
 * @param ownAddresses the node IP first, then the other addresses that belong to this server alone
 * @param clusterAddresses addresses that may lead to any server, each with the flag that names it
 * @param flags the values that should be the same on all servers, empty if unset; a component argument is named {@code FLAG=KEY}
 */
public record ServerProfile(
        String name,
        boolean runsAgent,
        List<String> ownAddresses,
        SortedMap<String, String> clusterAddresses,
        SortedMap<String, String> flags) {
    public static final String WITHOUT_API = "disable-apiserver";

    public ServerProfile {
        ownAddresses = List.copyOf(ownAddresses);
        clusterAddresses = Collections.unmodifiableSortedMap(new TreeMap<>(clusterAddresses));
        flags = Collections.unmodifiableSortedMap(new TreeMap<>(flags));
    }
}
