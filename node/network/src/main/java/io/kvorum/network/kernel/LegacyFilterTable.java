package io.kvorum.network.kernel;

import io.kvorum.model.IpFamily;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/** Detects changes to the filter table of legacy iptables without starting a program. Stateless. */
public final class LegacyFilterTable {
    private static final int SOL_IP = 0;
    private static final int SOL_IPV6 = 41;
    private static final int SO_GET_INFO = 64;

    /** The size of ipt_getinfo and ip6t_getinfo, which start with the table's name. */
    private static final int INFO_BYTES = 84;

    private LegacyFilterTable() {}

    /**
     * Returns the number of rules and the offsets of the built-in chains; empty if the kernel does not report them. Call it only if the table
     * exists, because the kernel would create it.
     */
    public static Optional<String> layout(IpFamily family) {
        byte[] request = Arrays.copyOf("filter".getBytes(StandardCharsets.US_ASCII), INFO_BYTES);
        try (KernelSocket socket = KernelSocket.forOptions(NetworkDevice.code(family))) {
            return Optional.of(
                    HexFormat.of().formatHex(socket.option(family.select(SOL_IP, SOL_IPV6), SO_GET_INFO, request)));
        } catch (KernelCallFailed unsupported) {
            return Optional.empty();
        }
    }
}
