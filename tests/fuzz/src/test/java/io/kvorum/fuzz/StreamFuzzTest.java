package io.kvorum.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.websocket.Frame;
import io.kvorum.spdy.SpdyConnection;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** The protocols of exec, attach and port-forward. */
class StreamFuzzTest {
    @Test
    void webSocketFrames() throws Exception {
        byte[] mask = {1, 2, 3, 4};
        List<byte[]> samples = List.of(
                new Frame(Frame.TEXT, true, new byte[5]).encode(mask),
                new Frame(Frame.BINARY, false, new byte[300]).encode(mask),
                new Frame(Frame.BINARY, true, new byte[70_000]).encode(null));
        new Fuzzer(samples).run(5000, input -> {
            var in = new DataInputStream(new ByteArrayInputStream(input));
            try {
                while (in.available() > 0) {
                    assertThat(Frame.read(in).payload().length).isLessThanOrEqualTo(Frame.MAX_BYTES);
                }
                return true;
            } catch (IOException rejected) {
                return false;
            }
        });
    }

    @Test
    void spdyConnectionClosesCleanlyWhateverArrives() throws Exception {
        String reply = "80030002 00000004 00000001";
        String data = "00000001 00000005 68656c6c6f";
        String ping = "80030006 00000004 00000002";
        String settings = "80030004 0000000c 00000001 00000007 00010000";
        String reset = "80030003 00000008 00000001 00000005";
        byte[] sample = HexFormat.of().parseHex((settings + reply + data + ping + reset).replace(" ", ""));
        var uncaught = new AtomicReference<Throwable>();
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        Thread.setDefaultUncaughtExceptionHandler((_, failure) -> uncaught.set(failure));
        try {
            new Fuzzer(List.of(sample)).run(300, input -> {
                var closed = new CountDownLatch(1);
                SpdyConnection.over(
                        new ByteArrayInputStream(input), OutputStream.nullOutputStream(), closed::countDown);
                assertThat(closed.await(10, TimeUnit.SECONDS)).isTrue();
                assertThat(uncaught.get()).isNull();
                return true;
            });
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(before);
        }
    }
}
