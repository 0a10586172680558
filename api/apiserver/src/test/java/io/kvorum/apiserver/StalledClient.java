package io.kvorum.apiserver;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** An HTTP/2 client whose flow control window is zero, so that it receives headers but no bodies. Not thread-safe. */
final class StalledClient implements AutoCloseable {
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int END_OF_HEADERS_AND_STREAM = 5;
    private static final byte[] ZERO_WINDOW = {0, 4, 0, 0, 0, 0};

    private final SSLSocket socket;
    private int nextStream = 1;

    StalledClient(SSLContext tls, int port) throws IOException {
        socket = (SSLSocket) tls.getSocketFactory().createSocket("127.0.0.1", port);
        socket.setSoTimeout(60_000);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        socket.setSSLParameters(parameters);
        socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        send(SETTINGS, 0, 0, ZERO_WINDOW);
    }

    /** @param path shorter than 127 characters */
    void get(String path, int times) throws IOException {
        var block = new ByteArrayOutputStream();
        String[] fields = {":method", "GET", ":scheme", "https", ":authority", "localhost", ":path", path};
        for (int i = 0; i < fields.length; i++) {
            if (i % 2 == 0) {
                block.write(0); // a literal name and value follow
            }
            block.write(fields[i].length());
            block.writeBytes(fields[i].getBytes(StandardCharsets.US_ASCII));
        }
        for (int i = 0; i < times; i++) {
            send(HEADERS, END_OF_HEADERS_AND_STREAM, nextStream, block.toByteArray());
            nextStream += 2;
        }
    }

    void awaitHeaders() throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        int lengthAndType;
        do {
            lengthAndType = in.readInt();
            in.skipNBytes(5L + (lengthAndType >>> 8));
        } while ((lengthAndType & 0xff) != HEADERS);
    }

    private void send(int type, int flags, int stream, byte[] payload) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(9 + payload.length);
        frame.putInt(payload.length << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload);
        socket.getOutputStream().write(frame.array());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
