package io.kvorum.network.dns;

import io.kvorum.model.IpFamily;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/**
 * The settings of cluster DNS. Immutable.
 *
 * @param serviceAddresses the addresses that pods query, such as {@code 10.43.0.10}
 * @param families the families in which this node's server listens
 * @param domain such as {@code cluster.local}
 * @param ownRanges the pod and Service CIDRs, whose reverse lookups are never forwarded
 * @param resolvConf selects the file that lists the upstream name servers
 * @param forwards false if no query may leave the node
 */
public record DnsConfig(
        List<String> serviceAddresses,
        List<IpFamily> families,
        String domain,
        List<String> ownRanges,
        Supplier<Path> resolvConf,
        boolean forwards) {
    /** Leaves port 53 to the host. It is privileged, so that no user of the host can bind it while the node restarts. */
    public static final int LOCAL_PORT = 253;

    /** The port of the standby, which answers while the node's process does not. */
    public static final int STANDBY_PORT = 254;

    public DnsConfig {
        serviceAddresses = List.copyOf(serviceAddresses);
        families = List.copyOf(families);
        ownRanges = List.copyOf(ownRanges);
    }

    /** Returns the server's address, to which traffic never leaves the node. NodeLocal DNSCache uses the IPv4 address too. */
    public static String localAddress(IpFamily family) {
        return family.select("169.254.20.10", "fda9:fe14:a::a");
    }
}
