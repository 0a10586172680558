package io.kvorum.network;

import io.kvorum.model.IpNetwork;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parses values from API objects for nftables rules and command lines. Rules and command lines may contain only the canonical forms that
 * this class returns.
 */
public final class RuleValues {
    private static final Set<String> PROTOCOLS = Set.of("tcp", "udp", "sctp");

    private RuleValues() {}

    /** An address that may receive traffic: not unspecified, loopback or link-local. */
    public static Optional<String> address(@Nullable String text) {
        return Optional.ofNullable(text)
                .flatMap(IpNetwork::address)
                .filter(IpNetwork::isUnicastBeyondHost)
                .map(IpNetwork::addressText);
    }

    public static List<String> addresses(List<String> texts) {
        return texts.stream().flatMap(text -> address(text).stream()).distinct().toList();
    }

    /** A network in CIDR notation, without host bits. */
    public static Optional<String> network(@Nullable String text) {
        return Optional.ofNullable(text)
                .flatMap(cidr -> IpNetwork.cidr(cidr.strip()))
                .map(parsed -> {
                    int hostBits = parsed.bits() - parsed.prefix();
                    BigInteger first = parsed.address().shiftRight(hostBits).shiftLeft(hostBits);
                    return new IpNetwork(first, parsed.prefix(), parsed.bits()).toString();
                });
    }

    /** @param text null means TCP */
    public static Optional<String> protocol(@Nullable String text) {
        return Optional.of(text == null ? "tcp" : text.toLowerCase(Locale.ROOT)).filter(PROTOCOLS::contains);
    }

    public static boolean isPort(@Nullable Integer number) {
        return number != null && number >= 1 && number <= 65_535;
    }
}
