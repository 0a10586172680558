package io.kvorum.snapshot.s3;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The hosts that bypass the proxy, parsed from {@code NO_PROXY} as Go does: a domain with its subdomains, {@code .example.com} for
 * subdomains only, an IP address (these three with an optional port), a CIDR, or {@code *}. Other entries are ignored. Immutable.
 */
final class NoProxyList {
    private final List<Entry> entries;

    private NoProxyList(List<Entry> entries) {
        this.entries = entries;
    }

    /**
     * A host to match.
     *
     * @param address present if the name is an IP address
     */
    private record Host(String name, Optional<InetAddress> address, int port) {}

    /** One entry of the list. */
    private interface Entry {
        boolean covers(Host host);
    }

    static NoProxyList parse(String list) {
        return new NoProxyList(Arrays.stream(list.split(","))
                .map(word -> word.strip().toLowerCase(Locale.ROOT))
                .filter(word -> !word.isEmpty())
                .map(NoProxyList::entry)
                .toList());
    }

    private static Entry entry(String word) {
        if (word.equals("*")) {
            return host -> true;
        }
        int slash = word.indexOf('/');
        if (slash >= 0) {
            return range(word.substring(0, slash), word.substring(slash + 1));
        }
        int colon = word.lastIndexOf(':');
        boolean hasPort = colon > word.lastIndexOf(']') && (word.startsWith("[") || word.indexOf(':') == colon);
        Entry named = named(withoutBrackets(hasPort ? word.substring(0, colon) : word));
        String port = hasPort ? word.substring(colon + 1) : "";
        return port.isEmpty() ? named : host -> port.equals(Integer.toString(host.port())) && named.covers(host);
    }

    private static Entry range(String address, String length) {
        Optional<byte[]> network = address(address).map(InetAddress::getAddress);
        if (network.isEmpty() || !length.matches("\\d{1,3}")) {
            return host -> false;
        }
        int freeBits = network.get().length * 8 - Integer.parseInt(length);
        if (freeBits < 0) {
            return host -> false;
        }
        BigInteger beginning = new BigInteger(1, network.get()).shiftRight(freeBits);
        return host -> host.address()
                .map(InetAddress::getAddress)
                .filter(each -> each.length == network.get().length)
                .filter(each -> new BigInteger(1, each).shiftRight(freeBits).equals(beginning))
                .isPresent();
    }

    private static Entry named(String text) {
        Optional<InetAddress> address = address(text);
        if (address.isPresent()) {
            return host -> host.address().equals(address);
        }
        String name = text.startsWith("*.") ? text.substring(1) : text;
        return name.startsWith(".") || name.isEmpty()
                ? host -> !name.isEmpty() && host.name().endsWith(name)
                : host -> host.name().equals(name) || host.name().endsWith("." + name);
    }

    /** Parses an IP address without a DNS lookup. */
    private static Optional<InetAddress> address(String text) {
        try {
            return Optional.of(InetAddress.ofLiteral(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static String withoutBrackets(String host) {
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }

    /** Returns true if the host bypasses the proxy, as localhost always does. */
    boolean covers(String name, int port) {
        String plain = withoutBrackets(name.toLowerCase(Locale.ROOT));
        Optional<InetAddress> address = address(plain);
        if (plain.equals("localhost")
                || address.filter(InetAddress::isLoopbackAddress).isPresent()) {
            return true;
        }
        Host host = new Host(plain, address, port);
        return entries.stream().anyMatch(entry -> entry.covers(host));
    }
}
