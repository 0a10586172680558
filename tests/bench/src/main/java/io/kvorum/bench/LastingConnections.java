package io.kvorum.bench;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A program that keeps connections to an ingress open while its routes change, and never retries. It exits when standard input closes,
 * and prints its results as Markdown rows. Arguments: the ingress address, and the port on which this program serves upgraded
 * (WebSocket) connections. Depends only on the JDK, so that it runs from source.
 */
public final class LastingConnections {
    private static final int CALLERS_OF_EACH_PAUSE = 8;
    /** The pauses between requests. A browser's connection may be idle for minutes, but nginx keeps it only briefly after a change. */
    private static final List<Duration> PAUSES =
            List.of(Duration.ofMillis(50), Duration.ofSeconds(1), Duration.ofSeconds(7));

    private static final int MAX_UPGRADED = 40;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final String address;
    private final AtomicLong answered = new AtomicLong();
    private final AtomicLong lost = new AtomicLong();
    private final AtomicLong others = new AtomicLong();
    private final AtomicLong opened = new AtomicLong();
    private final AtomicLong cut = new AtomicLong();
    private volatile boolean isOpen = true;

    private LastingConnections(String address) {
        this.address = address;
    }

    public static void main(String[] arguments) throws Exception {
        var callers = new LastingConnections(arguments[0]);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                ServerSocket server = new ServerSocket(Integer.parseInt(arguments[1]))) {
            threads.execute(() -> echo(server, threads));
            for (Duration pause : PAUSES) {
                for (int i = 0; i < CALLERS_OF_EACH_PAUSE; i++) {
                    threads.execute(() -> callers.ask(pause));
                }
            }
            threads.execute(() -> callers.upgrade(threads));
            while (System.in.read() >= 0) {
                // no data has arrived
            }
            callers.isOpen = false;
        }
        System.out.printf(
                "| requests over persistent connections, during all changes | %d |%n| of these without a "
                        + "response; with a status other than 200 | %d; %d |%n| upgraded connections (WebSockets) that "
                        + "were closed | %d of %d |%n",
                callers.answered.get(),
                callers.lost.get(),
                callers.others.get(),
                callers.cut.get(),
                callers.opened.get());
    }

    private static void pause(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Socket connect() throws IOException {
        var socket = new Socket(address, 80);
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        socket.setTcpNoDelay(true);
        return socket;
    }

    private void ask(Duration pause) {
        while (isOpen) {
            try (Socket socket = connect()) {
                var in = new BufferedInputStream(socket.getInputStream());
                boolean isKept = true;
                while (isOpen && isKept && isStillThere(socket, in)) {
                    isKept = ask(socket, in);
                    pause(pause);
                }
            } catch (IOException e) {
                lost.incrementAndGet();
                pause(pause);
            }
        }
    }

    /** Checks the connection before sending, as HTTP clients do. */
    private static boolean isStillThere(Socket socket, InputStream in) throws IOException {
        socket.setSoTimeout(1);
        try {
            return in.read() >= 0;
        } catch (SocketTimeoutException nothing) {
            return true;
        } finally {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
        }
    }

    /** @return true if the connection can be reused */
    private boolean ask(Socket socket, InputStream in) throws IOException {
        socket.getOutputStream()
                .write("GET / HTTP/1.1\r\nHost: web.example\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        String head = head(in);
        if (head.isEmpty()) {
            throw new IOException("no response");
        }
        in.skipNBytes(Long.parseLong(head.replaceFirst("(?s).*\r\ncontent-length: (\\d+)\r\n.*", "$1")));
        answered.incrementAndGet();
        if (!head.startsWith("http/1.1 200 ")) {
            others.incrementAndGet();
        }
        return !head.contains("\r\nconnection: close\r\n");
    }

    /** In lower case; empty at the end of the stream. */
    private static String head(InputStream in) throws IOException {
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0) {
                return "";
            }
            head.append((char) next);
        }
        return head.toString().toLowerCase(Locale.ROOT);
    }

    /** Opens one connection per second, so that many route changes affect a new one. */
    private void upgrade(ExecutorService threads) {
        for (int i = 0; i < MAX_UPGRADED && isOpen; i++) {
            threads.execute(this::speak);
            pause(Duration.ofSeconds(1));
        }
    }

    private void speak() {
        try (Socket socket = connect()) {
            socket.getOutputStream()
                    .write("GET / HTTP/1.1\r\nHost: lasting.example\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));
            var in = new BufferedInputStream(socket.getInputStream());
            String head = head(in);
            if (!head.startsWith("http/1.1 101 ")) {
                throw new IOException("not upgraded: " + head);
            }
            opened.incrementAndGet();
            while (isOpen) {
                socket.getOutputStream().write('a');
                if (in.read() != 'a') {
                    cut.incrementAndGet();
                    return;
                }
                pause(Duration.ofMillis(500));
            }
        } catch (IOException e) {
            cut.incrementAndGet();
        }
    }

    private static void echo(ServerSocket server, ExecutorService threads) {
        while (!server.isClosed()) {
            try {
                Socket socket = server.accept();
                threads.execute(() -> echo(socket));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private static void echo(Socket socket) {
        try (socket) {
            InputStream in = new BufferedInputStream(socket.getInputStream());
            boolean isUpgrade = head(in).contains("\r\nupgrade: ");
            String answer = isUpgrade
                    ? "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n"
                    : "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";
            socket.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
            if (isUpgrade) {
                in.transferTo(socket.getOutputStream());
            }
        } catch (IOException ended) {
            // the client counts the failure
        }
    }
}
