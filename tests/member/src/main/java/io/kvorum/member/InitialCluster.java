package io.kvorum.member;

import io.kvorum.model.Sha256;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The initial members of a cluster. As in etcd, all members get the same list and derive the same IDs from it. */
record InitialCluster(List<Seat> seats, String token) {
    /** A member's name and peer URL. */
    record Seat(String name, URI peerUrl) {
        InetSocketAddress address() {
            return addressOf(peerUrl);
        }
    }

    InitialCluster {
        seats = List.copyOf(seats);
    }

    /** @param members each in the form {@code NAME=URL} */
    static InitialCluster parse(List<String> members, String token) {
        List<Seat> seats = new ArrayList<>();
        for (String member : members) {
            int equals = member.indexOf('=');
            if (equals < 1) {
                throw new IllegalArgumentException(
                        "--initial-cluster: \"%s\" is not a NAME=URL such as a=https://10.0.0.1:2380"
                                .formatted(member));
            }
            seats.add(new Seat(member.substring(0, equals), URI.create(member.substring(equals + 1))));
        }
        return new InitialCluster(seats, token);
    }

    Seat seat(String name) {
        return seats.stream()
                .filter(seat -> seat.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "--initial-cluster does not name this member, \"%s\"".formatted(name)));
    }

    MemberId idOf(Seat seat) {
        return new MemberId(firstBytes("%s|%s|%s".formatted(seat.name(), seat.peerUrl(), token)) & Long.MAX_VALUE);
    }

    List<Member> members() {
        return seats.stream()
                .map(seat -> new Member(idOf(seat), seat.address(), false))
                .toList();
    }

    /** Derived from the token only, because members added later get the same token but not the initial member list. */
    long clusterId() {
        return firstBytes(token) & Long.MAX_VALUE;
    }

    private static long firstBytes(String text) {
        return ByteBuffer.wrap(Sha256.of(text)).getLong();
    }

    static InetSocketAddress addressOf(URI url) {
        if (url.getHost() == null || url.getPort() < 0) {
            throw new IllegalArgumentException(url + " has no host and port");
        }
        return new InetSocketAddress(url.getHost().replace("[", "").replace("]", ""), url.getPort());
    }
}
