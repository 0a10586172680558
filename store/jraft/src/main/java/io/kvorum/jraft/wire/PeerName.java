package io.kvorum.jraft.wire;

import com.alipay.sofa.jraft.entity.PeerId;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * A member's name in JRaft, which identifies peers as {@code host:port}. The host is {@code <16 hex digits of the id>@<host>}, so that
 * the name carries both the ID and the address. Stateless.
 */
public final class PeerName {
    private PeerName() {}

    public static PeerId of(Member member) {
        return of(member.id(), member.peerAddress());
    }

    /** Colons separate fields in JRaft's text form, so an IPv6 address is written with underscores. */
    public static PeerId of(MemberId id, InetSocketAddress address) {
        return new PeerId("%016x@%s".formatted(id.value(), host(address).replace(':', '_')), address.getPort());
    }

    public static Optional<PeerId> find(MemberId id, List<Member> members) {
        return members.stream()
                .filter(member -> member.id().equals(id))
                .map(PeerName::of)
                .findFirst();
    }

    /** Returns the IP address, or the host name if the address is unresolved. */
    private static String host(InetSocketAddress address) {
        InetAddress resolved = address.getAddress();
        return resolved == null ? address.getHostString() : resolved.getHostAddress();
    }

    public static Member member(PeerId peer, boolean isLearner) {
        return new Member(id(peer), address(peer), isLearner);
    }

    public static MemberId id(PeerId peer) {
        return id(peer.getIp());
    }

    /** Extracts the member ID from a peer's text form. */
    public static MemberId id(String peer) {
        int at = peer.indexOf('@');
        if (at != 16) {
            throw new IllegalArgumentException(
                    "'%s' is not a valid member name; use '<16 hex digits>@<host>:<port>'".formatted(peer));
        }
        return new MemberId(Long.parseUnsignedLong(peer.substring(0, at), 16));
    }

    public static InetSocketAddress address(PeerId peer) {
        String host = peer.getIp().substring(17);
        String literal = host.replace('_', ':');
        return address(isIpv6(literal) ? literal : host, peer.getPort());
    }

    /** Distinguishes an IPv6 address from a host name, which may also contain underscores. */
    private static boolean isIpv6(String host) {
        String address = host.split("%", 2)[0];
        boolean isWhole =
                address.contains("::") || address.chars().filter(c -> c == ':').count() >= 6;
        return isWhole && address.chars().allMatch(c -> c == ':' || c == '.' || Character.digit(c, 16) >= 0);
    }

    /** Leaves a host name unresolved until it is dialled. */
    public static InetSocketAddress address(String host, int port) {
        return isLiteral(host) ? new InetSocketAddress(host, port) : InetSocketAddress.createUnresolved(host, port);
    }

    private static boolean isLiteral(String host) {
        return host.indexOf(':') >= 0 || host.chars().allMatch(c -> c == '.' || (c >= '0' && c <= '9'));
    }
}
