package io.kvorum.kubelet.linux;

import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.UrlHost;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Lists the ports on which the host's processes accept external connections. Immutable. */
public final class ListeningPorts {
    /** Node ports and ephemeral ports start here. */
    private static final int FIRST_OF_OTHERS = 30_000;

    private static final int MOST = 200;
    private static final int WORD_DIGITS = 8;
    /** The address and port in hexadecimal, then the state: 0A is listening, and 07 is an unconnected UDP socket. */
    private static final Pattern SOCKET =
            Pattern.compile("\\s*\\d+: ([0-9A-F]{8,32}):([0-9A-F]{4}) [0-9A-F]{8,32}:0000 (0A|07) .*");

    /** The prefix of an IPv4-mapped address in an IPv6 table. */
    private static final String MAPPED = "^0{16}FFFF0000";

    private final Map<String, List<Socket>> tables = new TreeMap<>();

    /** Reads each socket table once, because the kernel walks its whole hash table of connections for that. */
    public ListeningPorts(Path procNet) {
        for (String table : List.of("tcp", "tcp6", "udp", "udp6")) {
            tables.put(table, sockets(procNet.resolve(table)));
        }
    }

    /**
     * Such as {@code TCP/22,TCP/80,UDP/123}. Sockets bound only to other addresses, such as those of cluster DNS or a bridge's name
     * server, cause no conflict and are omitted.
     *
     * @param addresses the addresses at which other hosts reach the node
     */
    public String text(List<String> addresses) {
        Set<String> own = Set.copyOf(addresses);
        NavigableSet<Integer> tcp = new TreeSet<>();
        NavigableSet<Integer> udp = new TreeSet<>();
        tables.forEach((table, sockets) -> addPorts(sockets, own, table.startsWith("tcp") ? tcp : udp));
        List<String> all = new ArrayList<>();
        tcp.forEach(port -> all.add("TCP/" + port));
        udp.forEach(port -> all.add("UDP/" + port));
        return String.join(",", all.subList(0, Math.min(all.size(), MOST)));
    }

    /**
     * Returns the sockets that are bound to another specific address in the families of the given addresses, such as {@code TCP/127.0.0.1:53}.
     * ServiceLB does not intercept traffic to these sockets.
     */
    public String onOtherAddresses(List<String> addresses) {
        SortedSet<String> found = new TreeSet<>();
        tables.forEach((table, sockets) -> {
            for (Socket socket : sockets) {
                if (!socket.address().matches("0+")) {
                    String address = decode(socket.address());
                    if (!addresses.contains(address)
                            && IpFamily.of(address).first(addresses).isPresent()) {
                        found.add("%s/%s:%d"
                                .formatted(
                                        table.startsWith("tcp") ? "TCP" : "UDP", UrlHost.of(address), socket.port()));
                    }
                }
            }
        });
        return found.stream().limit(MOST).collect(Collectors.joining(","));
    }

    /** Converts the kernel's little-endian words: {@code 0B02000A} becomes {@code 10.0.2.11}. */
    private static String decode(String inTable) {
        ByteBuffer bytes = ByteBuffer.allocate(inTable.length() / 2).order(ByteOrder.LITTLE_ENDIAN);
        for (int at = 0; at < inTable.length(); at += WORD_DIGITS) {
            bytes.putInt(Integer.parseUnsignedInt(inTable, at, at + WORD_DIGITS, 16));
        }
        int bits = bytes.capacity() * Byte.SIZE;
        return new IpNetwork(new BigInteger(1, bytes.array()), bits, bits).addressText();
    }

    private static boolean isReached(String address, Set<String> own) {
        return address.matches("0+") || own.contains(decode(address));
    }

    private static void addPorts(List<Socket> sockets, Set<String> own, NavigableSet<Integer> ports) {
        sockets.stream()
                .filter(socket -> isReached(socket.address(), own))
                .map(Socket::port)
                .forEach(ports::add);
    }

    /**
     * A listening socket.
     *
     * @param address in the notation of the kernel's socket table
     */
    private record Socket(String address, int port) {}

    private static List<Socket> sockets(Path table) {
        try (var lines = Files.lines(table)) {
            return lines.map(SOCKET::matcher)
                    .filter(Matcher::matches)
                    .map(line ->
                            new Socket(line.group(1).replaceFirst(MAPPED, ""), Integer.parseInt(line.group(2), 16)))
                    .filter(socket -> socket.port() < FIRST_OF_OTHERS)
                    .toList();
        } catch (IOException noSuchProtocol) {
            return List.of(); // a kernel without IPv6 has no IPv6 socket table
        }
    }
}
