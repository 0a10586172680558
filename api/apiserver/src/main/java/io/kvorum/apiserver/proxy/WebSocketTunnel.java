package io.kvorum.apiserver.proxy;

import io.kvorum.http.Exchange;
import io.kvorum.http.websocket.Frame;
import io.kvorum.http.websocket.WebSocket;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;

/** Tunnels another protocol through WebSocket messages. Supports one reader and one writer; any thread may close it. */
final class WebSocketTunnel implements Exchange.Duplex {
    /** The subprotocol for SPDY port forwarding tunnelled over a WebSocket. */
    static final String PROTOCOL = "SPDY/3.1+portforward.k8s.io";
    /** The same protocol towards the kubelet, without the WebSocket. */
    static final String STREAMS = "portforward.k8s.io";

    private final WebSocket caller;
    private final InputStream input = new Input();
    private final OutputStream output = new Output();

    WebSocketTunnel(WebSocket caller) {
        this.caller = caller;
    }

    @Override
    public InputStream input() {
        return input;
    }

    @Override
    public OutputStream output() {
        return output;
    }

    @Override
    public void close() {
        caller.close();
    }

    private final class Input extends InputStream {
        private byte[] message = {};
        private int at;

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            while (at == message.length) {
                Frame next = caller.receive();
                if (next == null) {
                    return -1;
                }
                message = next.payload();
                at = 0;
            }
            int count = Math.min(length, message.length - at);
            System.arraycopy(message, at, into, offset, count);
            at += count;
            return count;
        }
    }

    private final class Output extends OutputStream {
        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            caller.send(new Frame(Frame.BINARY, true, Arrays.copyOfRange(bytes, offset, offset + length)));
        }

        @Override
        public void flush() throws IOException {
            caller.flush();
        }

        @Override
        public void close() throws IOException {
            caller.sayGoodbye(WebSocket.NORMAL);
        }
    }
}
