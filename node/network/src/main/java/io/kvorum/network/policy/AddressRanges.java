package io.kvorum.network.policy;

import io.kvorum.model.IpNetwork;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** A set of IPv4 addresses as ranges that neither overlap nor touch, as the kernel requires. Immutable. */
record AddressRanges(List<Range> ranges) {
    private static final long LAST = 0xffff_ffffL;

    /** An inclusive range. */
    record Range(long first, long last) {
        private String text() {
            return first == last ? address(first) : address(first) + "-" + address(last);
        }

        private static String address(long number) {
            return "%d.%d.%d.%d".formatted(number >> 24, (number >> 16) & 0xff, (number >> 8) & 0xff, number & 0xff);
        }
    }

    AddressRanges {
        ranges = List.copyOf(ranges);
    }

    /** The union of the blocks. IPv6 blocks are ignored. */
    static AddressRanges of(List<Peer.Block> blocks) {
        List<Range> all = new ArrayList<>();
        blocks.forEach(block -> all.addAll(of(block)));
        all.sort(Comparator.comparingLong(Range::first));
        List<Range> merged = new ArrayList<>();
        for (Range range : all) {
            if (!merged.isEmpty() && range.first() <= merged.getLast().last() + 1) {
                Range last = merged.removeLast();
                merged.add(new Range(last.first(), Math.max(last.last(), range.last())));
            } else {
                merged.add(range);
            }
        }
        return new AddressRanges(merged);
    }

    private static List<Range> of(Peer.Block block) {
        List<Range> holes = block.except().stream()
                .flatMap(exception -> ranges(exception).stream())
                .sorted(Comparator.comparingLong(Range::first))
                .toList();
        List<Range> left = new ArrayList<>(ranges(block.cidr()));
        // In ascending order, a hole can only cut the last range.
        for (Range hole : holes) {
            if (!left.isEmpty()) {
                left.addAll(without(left.removeLast(), hole));
            }
        }
        return left;
    }

    private static List<Range> ranges(String cidr) {
        return IpNetwork.cidr(cidr)
                .filter(IpNetwork::isIpv4)
                .map(network -> {
                    long size = 1L << (32 - network.prefix());
                    long first = network.address().longValue() / size * size;
                    return List.of(new Range(first, first + size - 1));
                })
                .orElse(List.of());
    }

    private static List<Range> without(Range range, Range hole) {
        List<Range> left = new ArrayList<>();
        if (range.first() < hole.first()) {
            left.add(new Range(range.first(), Math.min(range.last(), hole.first() - 1)));
        }
        if (range.last() > hole.last()) {
            left.add(new Range(Math.max(range.first(), hole.last() + 1), range.last()));
        }
        return left;
    }

    boolean isEverything() {
        return ranges.equals(List.of(new Range(0, LAST)));
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    /** The elements of an nft interval set. */
    String text() {
        return ranges.stream().map(Range::text).collect(Collectors.joining(", "));
    }
}
