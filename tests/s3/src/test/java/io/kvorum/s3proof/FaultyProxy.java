package io.kvorum.s3proof;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;

/** An HTTP proxy that responds to its first requests with 503. Runs on dedicated threads. */
final class FaultyProxy implements AutoCloseable {
    private final int target;
    private final AtomicInteger failures;
    private final AtomicInteger served = new AtomicInteger();
    private final LocalListener listener;

    FaultyProxy(int target, int failures) throws IOException {
        this.target = target;
        this.failures = new AtomicInteger(failures);
        this.listener = new LocalListener(this::serve);
    }

    String address() {
        return "http://127.0.0.1:" + listener.port();
    }

    int served() {
        return served.get();
    }

    private void serve(Socket client) throws IOException, InterruptedException {
        if (failures.getAndDecrement() > 0) {
            client.getInputStream().read(new byte[8192]);
            client.getOutputStream()
                    .write("HTTP/1.1 503 Slow Down\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));
            return;
        }
        served.incrementAndGet();
        try (var server = new Socket(InetAddress.getLoopbackAddress(), target)) {
            LocalListener.join(client, server);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
