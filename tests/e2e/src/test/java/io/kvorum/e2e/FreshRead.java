package io.kvorum.e2e;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import javax.net.ssl.SSLContext;

/**
 * Reads from the API over a new connection, as each run of kubectl does. Thread-safe.
 *
 * @param tls an administrator's credentials
 */
record FreshRead(SSLContext tls, String address, int port) {
    /** Result of the read. */
    sealed interface Outcome {
        /** The connection was refused. */
        record Refused(IOException cause) implements Outcome {}

        /** The connection was accepted, and then failed or returned this response. */
        record Answered(String answer) implements Outcome {
            boolean isSuccess() {
                return answer.startsWith("HTTP/1.1 200 ");
            }

            /** Returns true if the response has a Warning that it may be stale. */
            boolean isWarned() {
                return answer.lines()
                        .takeWhile(line -> !line.isEmpty())
                        .anyMatch(line -> line.regionMatches(true, 0, "Warning:", 0, 8));
            }

            String firstLine() {
                return answer.lines().findFirst().orElse("nothing");
            }
        }
    }

    /** @param patience the timeout of connecting and of the response */
    Outcome get(String path, Duration patience) {
        try (var socket = new Socket()) {
            try {
                socket.connect(new InetSocketAddress(address, port), (int) patience.toMillis());
            } catch (IOException e) {
                return new Outcome.Refused(e);
            }
            return new Outcome.Answered(answer(socket, path, patience));
        } catch (IOException e) {
            return new Outcome.Answered(e.toString());
        }
    }

    private String answer(Socket socket, String path, Duration patience) {
        // a handshake too has its deadline
        try {
            socket.setSoTimeout((int) patience.toMillis());
            try (Socket secure = tls.getSocketFactory().createSocket(socket, address, port, true)) {
                secure.getOutputStream()
                        .write("GET %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n"
                                .formatted(path, address)
                                .getBytes(StandardCharsets.US_ASCII));
                return new String(secure.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException e) {
            return e.toString();
        }
    }
}
