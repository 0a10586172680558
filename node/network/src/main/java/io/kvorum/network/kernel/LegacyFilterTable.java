package io.kvorum.network.kernel;

import io.kvorum.model.IpFamily;
import io.kvorum.model.Sha256;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/** Detects changes to the filter table of legacy iptables without starting a program. Stateless. */
public final class LegacyFilterTable {
    private static final int SOL_IP = 0;
    private static final int SOL_IPV6 = 41;
    private static final int SO_GET_INFO = 64;
    private static final int SO_GET_ENTRIES = 65;

    /** The size of ipt_getinfo and ip6t_getinfo, which start with the table's name and end with its size. */
    private static final int INFO_BYTES = 84;

    private static final int NAME_BYTES = 32;
    /** The size of ipt_get_entries and ip6t_get_entries without their rules: the table's name, its size and padding. */
    private static final int HEADER_BYTES = 40;

    private LegacyFilterTable() {}

    /**
     * Returns a hash of the rules and policies, without their counters; empty if the kernel does not report them. Call it only if the table
     * exists, because the kernel would create it.
     */
    public static Optional<String> fingerprint(IpFamily family) {
        int level = family.select(SOL_IP, SOL_IPV6);
        try (KernelSocket socket = KernelSocket.forOptions(NetworkDevice.code(family))) {
            int size = struct(socket.option(level, SO_GET_INFO, request(INFO_BYTES)))
                    .getInt(INFO_BYTES - Integer.BYTES);
            byte[] request = request(HEADER_BYTES + size);
            struct(request).putInt(NAME_BYTES, size);
            byte[] table = socket.option(level, SO_GET_ENTRIES, request);
            clearCounters(struct(table), family);
            return Optional.of(Sha256.hex(table));
        } catch (KernelCallFailed unsupportedOrResized) {
            return Optional.empty();
        }
    }

    private static byte[] request(int bytes) {
        return Arrays.copyOf("filter".getBytes(StandardCharsets.US_ASCII), bytes);
    }

    private static ByteBuffer struct(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
    }

    /** The offsets are those of next_offset and counters in ipt_entry and ip6t_entry. */
    private static void clearCounters(ByteBuffer table, IpFamily family) {
        int next = family.select(90, 142);
        int counters = family.select(96, 152);
        int minimumBytes = counters + 2 * Long.BYTES;
        int rule = HEADER_BYTES;
        while (rule + minimumBytes <= table.limit()) {
            table.putLong(rule + counters, 0).putLong(rule + counters + Long.BYTES, 0);
            rule += Math.max(minimumBytes, table.getChar(rule + next));
        }
    }
}
