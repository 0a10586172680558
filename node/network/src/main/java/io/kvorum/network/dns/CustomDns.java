package io.kvorum.network.dns;

import java.util.Comparator;
import java.util.List;
import org.xbill.DNS.Name;

/**
 * The configuration from the ConfigMap {@code coredns-custom}; see {@link CustomDnsReader}. Thread-safe.
 *
 * @param overrides applies to all names that no server block matches
 * @param problems the entries that are invalid or unsupported
 */
record CustomDns(ServerBlock overrides, List<ServerBlock> servers, List<String> problems) {
    static final CustomDns NONE = new CustomDns(ServerBlock.NONE, List.of(), List.of());

    CustomDns {
        servers = List.copyOf(servers);
        problems = List.copyOf(problems);
    }

    /** Returns the server block whose zone is the closest match for the name. */
    ServerBlock blockOf(Name name) {
        return servers.stream()
                .filter(server -> server.closeness(name) > 0)
                .max(Comparator.comparingInt(server -> server.closeness(name)))
                .orElse(overrides);
    }
}
