package io.kvorum.servicelb;

import io.kvorum.model.IpNetwork;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The IPv4 addresses that can be assigned to Services as virtual IPs. Immutable. */
public record AddressPool(List<Range> ranges) {
    public static final AddressPool NONE = new AddressPool(List.of());
    /** The longest prefix length of a network whose first and last addresses are not host addresses. */
    private static final int LONGEST_PREFIX_WITH_ENDS = 30;

    private static final int IPV4_BITS = 32;

    /** An inclusive range. */
    public record Range(BigInteger first, BigInteger last) {
        private Stream<BigInteger> numbers() {
            return Stream.iterate(first, number -> number.compareTo(last) <= 0, number -> number.add(BigInteger.ONE));
        }

        private boolean contains(BigInteger number) {
            return first.compareTo(number) <= 0 && number.compareTo(last) <= 0;
        }
    }

    public AddressPool {
        ranges = List.copyOf(ranges);
    }

    /**
     * @param parts ranges, CIDRs or addresses, such as {@code 10.0.0.200-10.0.0.220}, {@code 10.0.0.192/28} or {@code 10.0.0.7}
     * @throws IllegalArgumentException if a part is invalid; the message names it
     */
    public static AddressPool of(List<String> parts) {
        return new AddressPool(parts.stream().map(AddressPool::range).toList());
    }

    private static Range range(String part) {
        int dash = part.indexOf('-');
        Optional<IpNetwork> network = IpNetwork.cidr(part).filter(IpNetwork::isIpv4);
        if (network.isPresent()) {
            int prefix = network.get().prefix();
            BigInteger first = network.get().subnet(0, prefix).address();
            BigInteger last =
                    first.add(BigInteger.ONE.shiftLeft(IPV4_BITS - prefix)).subtract(BigInteger.ONE);
            return prefix > LONGEST_PREFIX_WITH_ENDS
                    ? new Range(first, last)
                    : new Range(first.add(BigInteger.ONE), last.subtract(BigInteger.ONE));
        }
        Optional<BigInteger> first = number(dash < 0 ? part : part.substring(0, dash));
        Optional<BigInteger> last = number(part.substring(dash + 1));
        if (first.isEmpty() || last.isEmpty() || first.get().compareTo(last.get()) > 0) {
            throw new IllegalArgumentException(part);
        }
        return new Range(first.get(), last.get());
    }

    private static Optional<BigInteger> number(String address) {
        return IpNetwork.address(address.strip()).filter(IpNetwork::isIpv4).map(IpNetwork::address);
    }

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    public boolean contains(String address) {
        return number(address)
                .filter(number -> ranges.stream().anyMatch(range -> range.contains(number)))
                .isPresent();
    }

    /** Returns the addresses in the configured order. */
    Stream<String> addresses() {
        return ranges.stream()
                .flatMap(Range::numbers)
                .map(number -> new IpNetwork(number, IPV4_BITS, IPV4_BITS).addressText());
    }
}
