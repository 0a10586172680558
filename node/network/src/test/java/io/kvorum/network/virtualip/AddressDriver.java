package io.kvorum.network.virtualip;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** Holds a node's virtual addresses in a separate process. Each line of standard input is the new list of addresses. */
final class AddressDriver {
    private AddressDriver() {}

    /** @param arguments the node's own address */
    public static void main(String[] arguments) throws IOException {
        var due = new AtomicReference<List<InetAddress>>(List.of());
        var readiness = new Readiness(Readiness.Proxy.READY, false, false);
        var lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (var _ = new VirtualAddresses(
                new VirtualAddresses.Host(arguments[0], false, () -> true, () -> readiness),
                new VirtualAddresses.Cluster(1, () -> 1),
                due::get,
                _ -> {})) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                due.set(Stream.of(line.split(" ", -1))
                        .filter(word -> !word.isEmpty())
                        .map(InetAddress::ofLiteral)
                        .toList());
            }
        }
    }
}
