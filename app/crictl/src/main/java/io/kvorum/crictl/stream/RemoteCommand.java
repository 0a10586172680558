package io.kvorum.crictl.stream;

import io.kvorum.crictl.session.Failure;
import io.kvorum.spdy.SpdyConnection;
import io.kvorum.spdy.SpdyStream;
import io.kvorum.spdy.StreamSink;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An exec or attach session on a dedicated connection, with streams for stdin, stdout, stderr, the exit status and the terminal size. */
public final class RemoteCommand {
    private static final String PROTOCOL = "v4.channel.k8s.io";
    private static final int CHUNK = 8 << 10;
    private static final long LOOK_MILLIS = 200;

    private final URI url;
    private final OutputStream out;
    private final OutputStream err;
    private volatile boolean left;

    public RemoteCommand(URI url, OutputStream out, OutputStream err) {
        this.url = url;
        this.out = out;
        this.err = err;
    }

    /** Returns the exit code after the command has exited and all its output is forwarded. */
    public int run(Optional<InputStream> input, Optional<RawTerminal> terminal) throws InterruptedException {
        try (SpdyConnection connection = SpdyUpgrade.open(url, PROTOCOL)) {
            ByteArrayOutputStream verdict = new ByteArrayOutputStream();
            List<SpdyStream> awaited = new ArrayList<>();
            awaited.add(connection.open(type("error"), new Passing(verdict)));
            Optional<SpdyStream> stdin = Optional.empty();
            if (input.isPresent()) {
                stdin = Optional.of(connection.open(type("stdin"), StreamSink.none()));
            }
            awaited.add(connection.open(type("stdout"), new Passing(out)));
            if (terminal.isPresent()) {
                SpdyStream sizes = connection.open(type("resize"), StreamSink.none());
                Thread.ofVirtual().name("resize").start(() -> terminal.get().follow(size -> resize(sizes, size)));
            } else {
                awaited.add(connection.open(type("stderr"), new Passing(err)));
            }
            // input sent before the other streams are open could produce output that is lost
            if (stdin.isPresent()) {
                SpdyStream opened = stdin.get();
                Thread.ofVirtual().name("stdin").start(() -> pump(input.get(), opened));
            }
            for (SpdyStream each : awaited) {
                // a command has no time limit
                while (!each.awaitEnd(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
                    if (left) {
                        return 0;
                    }
                }
            }
            out.flush();
            err.flush();
            return exitCode(verdict.toString(java.nio.charset.StandardCharsets.UTF_8));
        } catch (IOException failure) {
            throw new Failure("failed to open a stream to the command at %s: %s"
                    .formatted(url.getAuthority(), failure.getMessage()));
        }
    }

    /** Makes {@link #run} return while the command keeps running. Thread-safe. */
    public void leave() {
        left = true;
    }

    private static Map<String, String> type(String name) {
        return Map.of("streamtype", name);
    }

    private static void pump(InputStream input, SpdyStream stdin) {
        byte[] chunk = new byte[CHUNK];
        try {
            for (int length = input.read(chunk); length >= 0; length = input.read(chunk)) {
                stdin.send(chunk, length);
            }
            stdin.finish();
        } catch (IOException gone) {
            // the command has exited or the terminal is closed; the error stream has the result
        }
    }

    private static void resize(SpdyStream sizes, TerminalSize size) throws IOException {
        byte[] text = "{\"Width\":%d,\"Height\":%d}\n"
                .formatted(size.columns(), size.rows())
                .getBytes(java.nio.charset.StandardCharsets.US_ASCII);
        sizes.send(text, text.length);
    }

    /** Returns the exit code from a command's final status, such as {@code {"status":"Failure","reason":"NonZeroExitCode",...}}. */
    static int exitCode(String verdict) {
        if (verdict.isBlank()) {
            throw new Failure("the connection to the command was lost");
        }
        JsonNode status;
        try {
            status = JsonMapper.shared().readTree(verdict);
        } catch (JacksonException plainText) {
            throw new Failure(verdict.strip());
        }
        if (status.path("status").asString("").equals("Success")) {
            return 0;
        }
        if (status.path("reason").asString("").equals("NonZeroExitCode")) {
            for (JsonNode cause : status.path("details").path("causes").values()) {
                if (cause.path("reason").asString("").equals("ExitCode")) {
                    return Integer.parseInt(cause.path("message").asString("1"));
                }
            }
        }
        throw new Failure(status.path("message").asString(verdict.strip()));
    }

    /** Flushes after every write, so that a prompt without a line break is shown. */
    private record Passing(OutputStream to) implements StreamSink {
        @Override
        public void accept(byte[] bytes) throws IOException {
            to.write(bytes);
            to.flush();
        }

        @Override
        public void end() {}
    }
}
