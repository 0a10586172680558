package io.kvorum.network.dns;

import java.util.Comparator;
import java.util.List;
import org.xbill.DNS.Name;

/**
 * What the ConfigMap {@code coredns-custom} adds to cluster DNS, see {@link CustomDnsReader}. Any thread.
 *
 * @param overrides holds for all names that no server is for
 * @param problems what was not understood and is left out
 */
record CustomDns(ServerBlock overrides, List<ServerBlock> servers, List<String> problems) {
    static final CustomDns NONE = new CustomDns(ServerBlock.NONE, List.of(), List.of());

    CustomDns {
        servers = List.copyOf(servers);
        problems = List.copyOf(problems);
    }

    /** The block whose zone is closest to the name. */
    ServerBlock blockOf(Name name) {
        return servers.stream()
                .filter(server -> server.closeness(name) > 0)
                .max(Comparator.comparingInt(server -> server.closeness(name)))
                .orElse(overrides);
    }
}
