package io.kvorum.controllers.nodelifecycle;

import io.kvorum.model.IpNetwork;
import java.math.BigInteger;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** The subnets of one size in a cluster CIDR, and the number of networks that overlap each. Not thread-safe. */
final class SubnetPool {
    private final IpNetwork range;
    private final int mask;
    private final BitSet used = new BitSet();
    private final Map<Integer, Integer> users = new HashMap<>();

    SubnetPool(IpNetwork range, int mask) {
        this.range = range.subnet(0, range.prefix());
        this.mask = mask;
    }

    Optional<IpNetwork> firstFree() {
        int number = used.nextClearBit(0);
        return number < range.subnets(mask) ? Optional.of(range.subnet(number, mask)) : Optional.empty();
    }

    /**
     * Marks the subnets that the network overlaps as used. The network may have any size, because a node may have joined under another
     * node-cidr-mask-size.
     */
    void occupy(IpNetwork network) {
        overlapped(network).forEach(number -> count(number, 1));
    }

    void release(IpNetwork network) {
        overlapped(network).forEach(number -> count(number, -1));
    }

    private void count(int number, int change) {
        if (users.merge(number, change, Integer::sum) == 0) {
            users.remove(number);
        }
        used.set(number, users.containsKey(number));
    }

    private IntStream overlapped(IpNetwork network) {
        int size = range.subnets(mask);
        if (network.contains(range)) {
            return IntStream.range(0, size);
        }
        if (!range.contains(network)) {
            return IntStream.empty();
        }
        int first = network.subnet(0, network.prefix())
                .address()
                .subtract(range.address())
                .shiftRight(range.bits() - mask)
                .min(BigInteger.valueOf(size))
                .intValue();
        return IntStream.range(first, Math.min(size, first + network.subnets(mask)));
    }
}
