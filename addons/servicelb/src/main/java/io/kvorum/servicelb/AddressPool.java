package io.kvorum.servicelb;

import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.Stream;

/** The addresses that can be assigned to Services as virtual IPs. Immutable. */
public record AddressPool(List<Range> ranges) {
    public static final AddressPool NONE = new AddressPool(List.of());

    /** An inclusive range. */
    public record Range(IpFamily family, BigInteger first, BigInteger last) {
        private Stream<String> addresses() {
            return Stream.iterate(first, number -> number.compareTo(last) <= 0, number -> number.add(BigInteger.ONE))
                    .map(number -> new IpNetwork(number, family.bits(), family.bits()).addressText());
        }

        private boolean contains(IpNetwork address) {
            return address.family() == family
                    && first.compareTo(address.address()) <= 0
                    && address.address().compareTo(last) <= 0;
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
        return new AddressPool(parts.stream()
                .map(part -> IpNetwork.cidr(part).map(AddressPool::hosts).orElseGet(() -> range(part)))
                .toList());
    }

    /** Omits the first and last addresses of a network that has others. */
    private static Range hosts(IpNetwork network) {
        int prefix = network.prefix();
        BigInteger margin = network.bits() - prefix > 1 ? BigInteger.ONE : BigInteger.ZERO;
        BigInteger last = network.subnet(1, prefix).address().subtract(BigInteger.ONE);
        return new Range(network.family(), network.subnet(0, prefix).address().add(margin), last.subtract(margin));
    }

    private static Range range(String part) {
        List<IpNetwork> ends = Stream.of(part.split("-", 2))
                .map(text -> IpNetwork.address(text.strip()).orElseThrow(() -> new IllegalArgumentException(part)))
                .toList();
        var range = new Range(
                ends.getFirst().family(),
                ends.getFirst().address(),
                ends.getLast().address());
        if (!range.contains(ends.getLast())) {
            throw new IllegalArgumentException(part);
        }
        return range;
    }

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    public boolean contains(String address) {
        return IpNetwork.address(address.strip())
                .filter(parsed -> ranges.stream().anyMatch(range -> range.contains(parsed)))
                .isPresent();
    }

    AddressPool in(IpFamily family) {
        return new AddressPool(
                ranges.stream().filter(range -> range.family() == family).toList());
    }

    /** Returns the addresses in the configured order. */
    Stream<String> addresses() {
        return ranges.stream().flatMap(Range::addresses);
    }
}
