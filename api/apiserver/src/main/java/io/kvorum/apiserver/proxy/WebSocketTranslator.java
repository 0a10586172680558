package io.kvorum.apiserver.proxy;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.http.Exchange;
import io.kvorum.http.QueryParameters;
import io.kvorum.http.websocket.Frame;
import io.kvorum.http.websocket.WebSocket;
import io.kvorum.model.task.Threads;
import io.kvorum.spdy.SpdyConnection;
import io.kvorum.spdy.SpdyStream;
import io.kvorum.spdy.StreamSink;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.json.JsonMapper;

/**
 * Translates exec and attach from the v5 WebSocket protocol, which can close a single channel, to SPDY streams for the kubelet.
 * Container runtimes support only the older WebSocket protocol, in which a command never sees the end of its input.
 */
final class WebSocketTranslator {
    static final String PROTOCOL = "v5.channel.k8s.io";
    /** The protocol of the kubelet's streams, including the final status. */
    static final String STREAMS = "v4.channel.k8s.io";

    private static final int STDIN = 0;
    private static final int STDOUT = 1;
    private static final int STDERR = 2;
    private static final int ERROR = 3;
    private static final int RESIZE = 4;
    /** The control channel whose messages name a channel to close. */
    private static final int END = 255;

    private static final int NONE = -1;

    private static final Duration LAST_WORDS = Duration.ofSeconds(5);
    private static final Duration INPUT_DELIVERY = Duration.ofSeconds(30);

    private final WebSocket caller;
    private final SpdyConnection kubelet;
    private final Map<Integer, SpdyStream> towardsKubelet = new ConcurrentHashMap<>();

    /** The channel of the message that is being received; only the listening thread uses it. */
    private int channel = NONE;

    private boolean hasSentInput;

    WebSocketTranslator(WebSocket caller, SpdyConnection kubelet) {
        this.caller = caller;
        this.kubelet = kubelet;
    }

    /** Accepts the WebSocket and reports the failure on its error channel, where clients of this protocol expect it. */
    static void fail(Exchange exchange, String message) throws IOException {
        try (WebSocket caller = WebSocket.accept(exchange, PROTOCOL)) {
            new Channel(caller, ERROR)
                    .accept(JsonMapper.shared()
                            .writeValueAsBytes(
                                    ApiException.internal(message).status().toJson()));
        }
    }

    /** Returns when the client has received the command's exit status, or has disconnected. */
    void run(QueryParameters query) throws IOException {
        List<SpdyStream> towardsCaller = new ArrayList<>();
        boolean hasTerminal = query.flag("tty");
        SpdyStream status = open("error", new Channel(caller, ERROR));
        towardsCaller.add(status);
        if (query.flag("stdin")) {
            towardsKubelet.put(STDIN, open("stdin", StreamSink.none()));
        }
        if (query.flag("stdout")) {
            towardsCaller.add(open("stdout", new Channel(caller, STDOUT)));
        }
        if (query.flag("stderr") && !hasTerminal) {
            towardsCaller.add(open("stderr", new Channel(caller, STDERR)));
        }
        if (hasTerminal) {
            towardsKubelet.put(RESIZE, open("resize", StreamSink.none()));
        }
        Thread listening = Threads.start("session-input", () -> listen(status));
        try {
            for (SpdyStream stream : towardsCaller) {
                while (!stream.awaitEnd(1, TimeUnit.HOURS)) {
                    // Commands have no time limit.
                }
            }
            caller.sayGoodbye(WebSocket.NORMAL);
            // Closing the connection while the client still sends would discard the data that the client has not read
            // yet.
            listening.join(LAST_WORDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private SpdyStream open(String type, StreamSink sink) throws IOException {
        return kubelet.open(Map.of("streamtype", type), sink);
    }

    private void listen(SpdyStream status) {
        try {
            for (Frame fragment = caller.receive(); fragment != null; fragment = caller.receive()) {
                pass(fragment);
            }
            // A client may close right after its last input, which closing the kubelet's connection would discard.
            SpdyStream input = towardsKubelet.remove(STDIN);
            if (input != null) {
                input.finish();
            }
            if (hasSentInput && !towardsKubelet.containsKey(RESIZE)) {
                status.awaitEnd(INPUT_DELIVERY.toSeconds(), TimeUnit.SECONDS);
            }
        } catch (IOException _) {
            // One side has disconnected.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            kubelet.close();
        }
    }

    private void pass(Frame fragment) throws IOException {
        byte[] data = fragment.payload();
        if (fragment.kind() != Frame.CONTINUATION) {
            channel = NONE;
        }
        if (channel == NONE && data.length > 0) {
            channel = data[0] & 0xff;
            data = Arrays.copyOfRange(data, 1, data.length);
        }
        if (data.length == 0) {
            return;
        }
        SpdyStream stream = channel == END ? towardsKubelet.remove(data[0] & 0xff) : towardsKubelet.get(channel);
        if (stream != null && channel == END) {
            stream.finish();
        } else if (stream != null) {
            hasSentInput = true;
            stream.send(data, data.length);
        }
    }

    /** Forwards stream data as messages prefixed with the channel number. */
    private record Channel(WebSocket caller, int number) implements StreamSink {
        @Override
        public void accept(byte[] bytes) throws IOException {
            byte[] message = new byte[bytes.length + 1];
            message[0] = (byte) number;
            System.arraycopy(bytes, 0, message, 1, bytes.length);
            caller.send(new Frame(Frame.BINARY, true, message));
            caller.flush();
        }

        @Override
        public void end() {
            // The close frame ends all channels.
        }
    }
}
