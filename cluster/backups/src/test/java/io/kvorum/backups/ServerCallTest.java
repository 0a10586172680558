package io.kvorum.backups;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.client.ServerClient;
import io.kvorum.restic.ServerCall;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(90)
class ServerCallTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final byte[] OK =
            "HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n".getBytes(StandardCharsets.UTF_8);

    @AutoClose
    private final ServerSocket listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());

    private final FutureTask<Boolean> upload = new FutureTask<>(() -> {
        URI url = URI.create("http://127.0.0.1:" + listener.getLocalPort());
        new ServerCall(new ServerClient(url, SSLContext.getDefault()), "/files?a=b").put("content");
        return true;
    });

    ServerCallTest() throws Exception {
        listener.setSoTimeout((int) LIMIT.toMillis());
        Thread.startVirtualThread(upload);
    }

    @Test
    void anUploadEndsWhenItsServerStopsResponding() throws Exception {
        try (Socket _ = listener.accept()) {
            listener.close();

            assertThat(upload).failsWithin(LIMIT).withThrowableThat().withMessageContaining("has stopped responding");
        }
    }

    @Test
    void aSlowUploadContinuesWhileItsServerResponds() throws Exception {
        try (Socket slow = listener.accept();
                Socket ping = listener.accept()) {
            ping.getOutputStream().write(OK);
            slow.getOutputStream().write(OK);

            assertThat(upload).succeedsWithin(LIMIT);
        }
    }
}
