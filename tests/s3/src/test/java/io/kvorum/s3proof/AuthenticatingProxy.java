package io.kvorum.s3proof;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;

/** An HTTP proxy to one server that requires a user name and password. Runs on dedicated threads. */
final class AuthenticatingProxy implements AutoCloseable {
    private static final String REJECTION = """
            HTTP/1.1 407 Proxy Authentication Required\r
            Proxy-Authenticate: Basic realm="site"\r
            Content-Length: 0\r
            Connection: close\r
            \r
            """;

    private final int target;
    private final String wanted;
    private final AtomicInteger passed = new AtomicInteger();
    private final AtomicInteger wrong = new AtomicInteger();
    private final LocalListener listener;

    AuthenticatingProxy(int target, String user, String password) throws IOException {
        this.target = target;
        this.wanted = "basic "
                + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.US_ASCII));
        this.listener = new LocalListener(this::serve);
    }

    /** The proxy URL with these credentials. */
    String address(String login) {
        return "http://" + login + "@127.0.0.1:" + listener.port();
    }

    int passed() {
        return passed.get();
    }

    /** The number of requests with wrong credentials. */
    int wrong() {
        return wrong.get();
    }

    private void serve(Socket client) throws IOException, InterruptedException {
        byte[] head = head(client.getInputStream());
        String text = new String(head, StandardCharsets.US_ASCII);
        String given = text.lines()
                .filter(line -> line.toLowerCase(Locale.ROOT).startsWith("proxy-authorization: "))
                .map(line -> line.substring("proxy-authorization: ".length()))
                .findFirst()
                .orElse("");
        if (!given.replaceFirst("^Basic", "basic").equals(wanted)) {
            wrong.addAndGet(given.isEmpty() ? 0 : 1);
            say(client, REJECTION);
            return;
        }
        passed.incrementAndGet();
        try (var server = new Socket(InetAddress.getLoopbackAddress(), target)) {
            if (text.startsWith("CONNECT ")) {
                say(client, "HTTP/1.1 200 OK\r\n\r\n");
            } else {
                server.getOutputStream().write(head);
            }
            LocalListener.join(client, server);
        }
    }

    private static byte[] head(InputStream in) throws IOException {
        var head = new ByteArrayOutputStream();
        while (!head.toString(StandardCharsets.US_ASCII).endsWith("\r\n\r\n")) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("the client left");
            }
            head.write(next);
        }
        return head.toByteArray();
    }

    private static void say(Socket client, String text) throws IOException {
        client.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
