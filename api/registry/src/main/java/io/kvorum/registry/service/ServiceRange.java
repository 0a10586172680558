package io.kvorum.registry.service;

import io.kvorum.model.IpNetwork;
import java.util.random.RandomGenerator;

/** A service CIDR. Its network address and IPv4 broadcast address are never allocated. Thread-safe. */
public record ServiceRange(IpNetwork network) {
    /** Limits the size of the searched range, as upstream does for an IPv6 range. */
    private static final int MAX_BITS = 20;

    public static ServiceRange parse(String cidr) {
        return new ServiceRange(IpNetwork.parse(cidr));
    }

    /** Returns the number of allocatable addresses. */
    long size() {
        int hostBits = Math.min(network.bits() - network.prefix(), MAX_BITS);
        return (1L << hostBits) - (network.isIpv4() ? 2 : 1);
    }

    boolean contains(IpNetwork address) {
        return network.contains(address) && network.offset(address) > 0 && network.offset(address) <= size();
    }

    boolean isIpv6() {
        return !network.isIpv4();
    }

    String family() {
        return isIpv6() ? "IPv6" : "IPv4";
    }

    /** Returns a random address, avoiding the lower band for static addresses unless {@code alsoLowerBand} is set. */
    String random(RandomGenerator random, boolean alsoLowerBand) {
        long lowerBand = Math.min(Math.max(16, size() / 16), 256);
        long first = alsoLowerBand || lowerBand >= size() ? 0 : lowerBand;
        return address(first + 1 + (long) (random.nextDouble() * (size() - first)));
    }

    /** @param offset 1 for the first address after the network address */
    public String address(long offset) {
        return network.addressAt(offset);
    }
}
