package io.kvorum.cel;

import static io.kvorum.cel.KubernetesFunctions.TEXT;

import dev.cel.common.types.OpaqueType;
import dev.cel.common.types.SimpleType;
import io.kvorum.cel.Functions.Parameter;
import io.kvorum.model.IpNetwork;
import java.math.BigInteger;
import java.util.Optional;
import java.util.regex.Pattern;

/** The CEL functions for IP addresses and CIDRs. Stateless. */
final class AddressFunctions {
    private static final Pattern LEADING_ZERO = Pattern.compile("(.*[./])?0[0-9].*");

    private record Address(IpNetwork network) {
        /** @return whether the address is in this CIDR */
        boolean isIn(String cidr) {
            return IpNetwork.cidr(cidr).filter(each -> holds(each, network)).isPresent();
        }

        boolean isEither(String ofFour, String ofSix) {
            return network.isIpv4() ? isIn(ofFour) : isIn(ofSix);
        }

        @Override
        public String toString() {
            return network.addressText();
        }
    }

    private record Network(IpNetwork network) {
        @Override
        public String toString() {
            return network.addressText() + "/" + network.prefix();
        }

        Network masked() {
            int free = network.bits() - network.prefix();
            BigInteger first = network.address().shiftRight(free).shiftLeft(free);
            return new Network(new IpNetwork(first, network.prefix(), network.bits()));
        }
    }

    private static final Parameter<Address> IP = new Parameter<>(OpaqueType.create("net.IP"), Address.class);
    private static final Parameter<Network> CIDR = new Parameter<>(OpaqueType.create("net.CIDR"), Network.class);

    private AddressFunctions() {}

    static void addTo(Functions functions) {
        addresses(functions);
        networks(functions);
    }

    private static void addresses(Functions functions) {
        functions
                .global("ip", IP.cel(), TEXT, AddressFunctions::address)
                .global("isIP", SimpleType.BOOL, TEXT, text -> read(text).isPresent())
                .global(
                        "ip.isCanonical",
                        SimpleType.BOOL,
                        TEXT,
                        text -> address(text).toString().equals(text))
                .global("string", SimpleType.STRING, IP, Address::toString)
                .member("family", SimpleType.INT, IP, ip -> ip.network.isIpv4() ? 4L : 6L)
                .member("isUnspecified", SimpleType.BOOL, IP, ip -> ip.isEither("0.0.0.0/32", "::/128"))
                .member("isLoopback", SimpleType.BOOL, IP, ip -> ip.isEither("127.0.0.0/8", "::1/128"))
                .member("isLinkLocalMulticast", SimpleType.BOOL, IP, ip -> isLinkLocalMulticast(ip))
                .member("isLinkLocalUnicast", SimpleType.BOOL, IP, ip -> isLinkLocalUnicast(ip))
                .member("isGlobalUnicast", SimpleType.BOOL, IP, AddressFunctions::isGlobalUnicast);
    }

    private static void networks(Functions functions) {
        functions
                .global("cidr", CIDR.cel(), TEXT, AddressFunctions::network)
                .global(
                        "isCIDR",
                        SimpleType.BOOL,
                        TEXT,
                        text -> readNetwork(text).isPresent())
                .global("string", SimpleType.STRING, CIDR, Network::toString)
                .member(
                        "containsIP",
                        SimpleType.BOOL,
                        CIDR,
                        TEXT,
                        (cidr, text) -> holds(cidr.network, address(text).network))
                .member("containsIP", SimpleType.BOOL, CIDR, IP, (cidr, ip) -> holds(cidr.network, ip.network))
                .member(
                        "containsCIDR",
                        SimpleType.BOOL,
                        CIDR,
                        TEXT,
                        (cidr, text) -> holds(cidr.network, network(text).network))
                .member(
                        "containsCIDR",
                        SimpleType.BOOL,
                        CIDR,
                        CIDR,
                        (cidr, other) -> holds(cidr.network, other.network))
                .member("ip", IP.cel(), CIDR, cidr -> new Address(alone(cidr.network)))
                .member("masked", CIDR.cel(), CIDR, Network::masked)
                .member("prefixLength", SimpleType.INT, CIDR, cidr -> (long) cidr.network.prefix());
    }

    private static boolean isLinkLocalMulticast(Address ip) {
        return ip.isIn("224.0.0.0/24") || ip.isIn("ff02::/16") || ip.isIn("ff12::/16");
    }

    private static boolean isLinkLocalUnicast(Address ip) {
        return ip.isEither("169.254.0.0/16", "fe80::/10");
    }

    private static boolean isGlobalUnicast(Address ip) {
        return !ip.isEither("0.0.0.0/32", "::/128")
                && !ip.isEither("127.0.0.0/8", "::1/128")
                && !ip.isEither("224.0.0.0/4", "ff00::/8")
                && !ip.isIn("255.255.255.255/32")
                && !isLinkLocalUnicast(ip);
    }

    private static IpNetwork alone(IpNetwork network) {
        return new IpNetwork(network.address(), network.bits(), network.bits());
    }

    private static boolean holds(IpNetwork network, IpNetwork part) {
        int free = network.bits() - network.prefix();
        return network.bits() == part.bits()
                && network.prefix() <= part.prefix()
                && network.address().shiftRight(free).equals(part.address().shiftRight(free));
    }

    private static Address address(String text) {
        return read(text)
                .map(Address::new)
                .orElseThrow(() -> Functions.failed(
                        "IP Address \"%s\" parse error during conversion from string".formatted(text)));
    }

    private static Network network(String text) {
        return readNetwork(text)
                .map(Network::new)
                .orElseThrow(() -> Functions.failed(
                        "network address parse error during conversion from string: \"%s\"".formatted(text)));
    }

    private static Optional<IpNetwork> read(String text) {
        return IpNetwork.address(text).filter(each -> isPlain(each, text));
    }

    private static Optional<IpNetwork> readNetwork(String text) {
        return IpNetwork.cidr(text).filter(each -> isPlain(each, text));
    }

    /** Returns false for ambiguous notation: leading zeros, which some programs read as octal, and IPv4-mapped IPv6 addresses. */
    private static boolean isPlain(IpNetwork network, String text) {
        return !network.isIpv4()
                || (!text.contains(":") && !LEADING_ZERO.matcher(text).matches());
    }
}
