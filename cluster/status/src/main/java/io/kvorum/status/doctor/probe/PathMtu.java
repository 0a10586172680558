package io.kvorum.status.doctor.probe;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.function.IntPredicate;

/** Finds the largest packet that reaches another node. Stateless. */
final class PathMtu {
    /** Every link carries packets of this size. */
    private static final int SMALLEST_BYTES = 68;

    private static final int LARGEST_BYTES = 65535;
    /** The number of attempts per packet size, enough that packet loss is rarely mistaken for a size limit. */
    private static final int ATTEMPTS = 5;

    private static final Duration LONGEST_WAIT = Duration.ofSeconds(1);
    private static final Duration SHORTEST_WAIT = Duration.ofMillis(50);

    private PathMtu() {}

    static int measure(String address, int localMtuBytes) throws IOException {

        try (EchoSocket socket = EchoSocket.connect(InetAddress.ofLiteral(address))) {
            if (!arrives(socket, SMALLEST_BYTES, LONGEST_WAIT)) {
                throw new IOException("no response to ICMP echo requests");
            }
            long begun = System.nanoTime();
            socket.isAnswered(SMALLEST_BYTES + 1, LONGEST_WAIT);
            Duration wait = SHORTEST_WAIT.plusNanos(2 * (System.nanoTime() - begun));
            return largest(Math.min(localMtuBytes, LARGEST_BYTES), bytes -> arrives(socket, bytes, wait));
        }
    }

    static boolean responds(String address) throws IOException {
        try (EchoSocket socket = EchoSocket.connect(InetAddress.ofLiteral(address))) {
            return arrives(socket, SMALLEST_BYTES, LONGEST_WAIT);
        }
    }

    static int largest(int limitBytes, IntPredicate arrives) {
        if (arrives.test(limitBytes)) {
            return limitBytes;
        }
        int passing = SMALLEST_BYTES;
        int failing = limitBytes;
        while (failing - passing > 1) {
            int middle = (passing + failing) / 2;
            if (arrives.test(middle)) {
                passing = middle;
            } else {
                failing = middle;
            }
        }
        // Test the limit again: if the first attempts failed only through packet loss, the search ends just below the
        // limit.
        return failing == limitBytes && arrives.test(limitBytes) ? limitBytes : passing;
    }

    private static boolean arrives(EchoSocket socket, int packetBytes, Duration wait) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            if (socket.isAnswered(packetBytes, wait)) {
                return true;
            }
        }
        return false;
    }
}
