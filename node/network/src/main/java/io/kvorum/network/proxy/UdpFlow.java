package io.kvorum.network.proxy;

import io.kvorum.model.IpNetwork;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The conntrack entries of all senders to one destination that lead to one target. */
record UdpFlow(String address, int port, UdpListener.Target target) {
    /** Captures the destination of the original direction and the source of the reply direction. */
    private static final Pattern ENTRY =
            Pattern.compile(" dst=(\\S+) sport=\\d+ dport=(\\d+) .*?src=(\\S+) dst=\\S+ sport=(\\d+) ");

    /** @param line of {@code conntrack -L} */
    static Optional<UdpFlow> parse(String line) {
        Matcher entry = ENTRY.matcher(line);
        return entry.find()
                ? Optional.of(new UdpFlow(
                        IpNetwork.canonical(entry.group(1)),
                        Integer.parseInt(entry.group(2)),
                        new UdpListener.Target(IpNetwork.canonical(entry.group(3)), Integer.parseInt(entry.group(4)))))
                : Optional.empty();
    }

    /** Returns the arguments of {@code conntrack} that delete the entries. */
    List<String> deletion() {
        return List.of(
                "-D",
                "-p",
                "udp",
                "--orig-dst",
                address,
                "--orig-port-dst",
                Integer.toString(port),
                "--reply-src",
                target.address(),
                "--reply-port-src",
                Integer.toString(target.port()));
    }
}
