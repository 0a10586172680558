package io.kvorum.network.policy;

import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A set of addresses of one family, as ranges that neither overlap nor touch, as the kernel requires. Immutable. */
record AddressRanges(IpFamily family, List<Range> ranges) {
    /** A range that excludes its end. */
    record Range(BigInteger first, BigInteger end) {}

    AddressRanges {
        ranges = List.copyOf(ranges);
    }

    /** The union of the blocks. Blocks of the other family are ignored. */
    static AddressRanges of(IpFamily family, List<Peer.Block> blocks) {
        List<Range> all = new ArrayList<>();
        blocks.forEach(block -> all.addAll(block.equals(Peer.EVERYONE) ? everything(family) : of(family, block)));
        all.sort(Comparator.comparing(Range::first));
        List<Range> merged = new ArrayList<>();
        for (Range range : all) {
            if (!merged.isEmpty() && range.first().compareTo(merged.getLast().end()) <= 0) {
                Range last = merged.removeLast();
                merged.add(new Range(last.first(), last.end().max(range.end())));
            } else {
                merged.add(range);
            }
        }
        return new AddressRanges(family, merged);
    }

    private static List<Range> of(IpFamily family, Peer.Block block) {
        List<Range> holes = block.except().stream()
                .flatMap(exception -> ranges(family, exception).stream())
                .sorted(Comparator.comparing(Range::first))
                .toList();
        List<Range> left = new ArrayList<>(ranges(family, block.cidr()));
        // In ascending order, a hole can only cut the last range.
        for (Range hole : holes) {
            if (!left.isEmpty()) {
                left.addAll(without(left.removeLast(), hole));
            }
        }
        return left;
    }

    private static List<Range> ranges(IpFamily family, String cidr) {
        return IpNetwork.cidr(cidr)
                .filter(network -> network.family() == family)
                .map(network -> new Range(
                        network.subnet(0, network.prefix()).address(),
                        network.subnet(1, network.prefix()).address()))
                .stream()
                .toList();
    }

    private static List<Range> without(Range range, Range hole) {
        return Stream.of(
                        new Range(range.first(), range.end().min(hole.first())),
                        new Range(range.first().max(hole.end()), range.end()))
                .filter(part -> part.first().compareTo(part.end()) < 0)
                .toList();
    }

    private static List<Range> everything(IpFamily family) {
        return List.of(new Range(BigInteger.ZERO, BigInteger.ONE.shiftLeft(family.bits())));
    }

    boolean isEverything() {
        return ranges.equals(everything(family));
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    /** The elements of an nft interval set. */
    String text() {
        return ranges.stream().map(this::text).collect(Collectors.joining(", "));
    }

    private String text(Range range) {
        return Stream.of(range.first(), range.end().subtract(BigInteger.ONE))
                .distinct()
                .map(number -> new IpNetwork(number, family.bits(), family.bits()).addressText())
                .collect(Collectors.joining("-"));
    }
}
