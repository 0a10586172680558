package io.kvorum.model;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An IP network in CIDR notation, or a single address. Immutable.
 *
 * @param bits the length of an address: 32 or 128
 */
public record IpNetwork(BigInteger address, int prefix, int bits) {
    public static final String NO_ADDRESS = "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)";
    public static final String NO_NETWORK = "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)";

    private static final Pattern IPV4 = Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}");
    private static final Pattern IPV6 = Pattern.compile("[0-9a-fA-F:.]*:[0-9a-fA-F:.]*");
    private static final BigInteger MOST = BigInteger.valueOf(Long.MAX_VALUE);
    private static final Pattern LENGTH = Pattern.compile("[0-9]{1,3}");

    /** Parses an address such as {@code 10.9.8.7}, without any DNS lookup. */
    public static Optional<IpNetwork> address(String text) {
        if (!IPV4.matcher(text).matches() && !IPV6.matcher(text).matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(of(InetAddress.ofLiteral(text)));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    public static IpNetwork of(InetAddress address) {
        byte[] bytes = address.getAddress();
        return new IpNetwork(new BigInteger(1, bytes), bytes.length * 8, bytes.length * 8);
    }

    /** Parses a CIDR such as {@code 10.9.8.0/24}. */
    public static Optional<IpNetwork> cidr(String text) {
        int slash = text.indexOf('/');
        if (slash < 0 || !LENGTH.matcher(text.substring(slash + 1)).matches()) {
            return Optional.empty();
        }
        int prefix = Integer.parseInt(text.substring(slash + 1));
        return address(text.substring(0, slash))
                .filter(each -> prefix <= each.bits)
                .map(each -> new IpNetwork(each.address, prefix, each.bits));
    }

    /**
     * Like {@link #cidr}, for a configuration value.
     *
     * @throws IllegalArgumentException if it is not a CIDR
     */
    public static IpNetwork parse(String text) {
        return cidr(text)
                .orElseThrow(() -> new IllegalArgumentException(
                        "expected a network such as 10.42.0.0/16, found \"" + text + "\""));
    }

    private BigInteger first() {
        return address.shiftRight(bits - prefix).shiftLeft(bits - prefix);
    }

    /** Returns the address at this offset; 0 is the network address. */
    public String addressAt(long number) {
        return new IpNetwork(first().add(BigInteger.valueOf(number)), bits, bits).addressText();
    }

    /** Returns the offset of the broadcast address. Large IPv6 networks count as having 32 host bits. */
    public long lastOffset() {
        return (1L << Math.min(bits - prefix, Integer.SIZE)) - 1;
    }

    /** Returns the offset of an address in the network, the inverse of {@link #addressAt}. Large offsets saturate. */
    public long offset(IpNetwork member) {
        return member.address.subtract(first()).min(MOST).longValue();
    }

    /** Returns the number of subnets with the given prefix length, at most 65536. */
    public int subnets(int longerPrefix) {
        return 1 << Math.clamp(longerPrefix - prefix, 0, 16);
    }

    /** Returns the n-th subnet with the given prefix length, counting from 0. */
    public IpNetwork subnet(int number, int longerPrefix) {
        BigInteger begin = first().add(BigInteger.valueOf(number).shiftLeft(bits - longerPrefix));
        return new IpNetwork(begin, longerPrefix, bits);
    }

    /** Returns true if this network contains the given address or the entire given network. */
    public boolean contains(IpNetwork other) {
        return bits == other.bits
                && prefix <= other.prefix
                && address.shiftRight(bits - prefix).equals(other.address.shiftRight(bits - prefix));
    }

    /** Returns true if the other network is a strictly smaller subnet of this one. */
    public boolean holdsPart(IpNetwork other) {
        return prefix < other.prefix && contains(other);
    }

    public boolean isLoopback() {
        return Reserved.LOOPBACK.stream().anyMatch(range -> range.contains(this));
    }

    public boolean isUnspecified() {
        return address.signum() == 0;
    }

    public boolean isLinkLocal() {
        return Reserved.LINK_LOCAL.stream().anyMatch(range -> range.contains(this));
    }

    public boolean isLinkLocalMulticast() {
        return Reserved.LINK_LOCAL_MULTICAST.stream().anyMatch(range -> range.contains(this));
    }

    /** True unless the address is unspecified, loopback, link-local or link-local multicast. */
    public boolean isUnicastBeyondHost() {
        return !isUnspecified() && !isLoopback() && !isLinkLocal() && !isLinkLocalMulticast();
    }

    /** Parsed on first use, after the patterns of the enclosing class. */
    private static final class Reserved {
        static final List<IpNetwork> LOOPBACK = List.of(parse("127.0.0.0/8"), parse("::1/128"));
        static final List<IpNetwork> LINK_LOCAL = List.of(parse("169.254.0.0/16"), parse("fe80::/10"));
        static final List<IpNetwork> LINK_LOCAL_MULTICAST = List.of(parse("224.0.0.0/24"), parse("ff02::/16"));
    }

    /** Returns an address as {@link #addressText} formats it, and any other text unchanged. */
    public static String canonical(String text) {
        return address(text).map(IpNetwork::addressText).orElse(text);
    }

    public IpFamily family() {
        return isIpv4() ? IpFamily.IPV4 : IpFamily.IPV6;
    }

    public boolean isIpv4() {
        return bits == 32;
    }

    /** Returns true if the address has bits set beyond the prefix. */
    public boolean hasHostBits() {
        return address.signum() != 0 && address.getLowestSetBit() < bits - prefix;
    }

    /** Formats the address by RFC 5952: in lower case, with the longest run of zeros compressed. */
    public String addressText() {
        int parts = isIpv4() ? 4 : 8;
        int width = bits / parts;
        List<String> groups = new ArrayList<>();
        for (int i = parts - 1; i >= 0; i--) {
            int group = address.shiftRight(i * width).intValue() & ((1 << width) - 1);
            groups.add(Integer.toString(group, isIpv4() ? 10 : 16));
        }
        return isIpv4() ? String.join(".", groups) : shortened(groups);
    }

    /**
     * Joins the groups and compresses the longest run of zeros, or the first of equally long runs. A single zero group is not
     * compressed.
     */
    private static String shortened(List<String> groups) {
        int begin = 0;
        int length = 1;
        for (int i = 0; i < groups.size(); i++) {
            int end = i;
            while (end < groups.size() && groups.get(end).equals("0")) {
                end++;
            }
            if (end - i > length) {
                begin = i;
                length = end - i;
            }
        }
        return length == 1
                ? String.join(":", groups)
                : String.join(":", groups.subList(0, begin)) + "::"
                        + String.join(":", groups.subList(begin + length, groups.size()));
    }

    /** Formats the network in the notation that {@link #cidr} accepts. */
    @Override
    public String toString() {
        return addressText() + "/" + prefix;
    }
}
