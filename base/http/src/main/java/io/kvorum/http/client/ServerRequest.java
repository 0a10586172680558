package io.kvorum.http.client;

import io.kvorum.model.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Builds a request for a {@link ServerClient}. Not thread-safe. */
public final class ServerRequest {
    /** Writes a request body. */
    public interface BodyWriter {
        void writeTo(OutputStream out) throws IOException;
    }

    final String method;
    final String path;
    final BodyWriter body;
    final Map<String, String> headers = new TreeMap<>();
    /** Negative unless the body is streamed. */
    long uploadBytes = -1;

    Duration limit = Duration.ofSeconds(20);
    Duration connectLimit = Duration.ofSeconds(5);
    Duration handshakeLimit = connectLimit;
    int maxResponseBytes = 16 << 20;

    private ServerRequest(String method, String path, BodyWriter body) {
        this.method = method;
        this.path = path;
        this.body = body;
    }

    public static ServerRequest get(String path) {
        return new ServerRequest("GET", path, _ -> {});
    }

    public static ServerRequest delete(String path) {
        return new ServerRequest("DELETE", path, _ -> {});
    }

    public static ServerRequest post(String path) {
        return post(path, "application/octet-stream", Bytes.EMPTY);
    }

    /** Sends the message as {@link ServerJson}. */
    public static ServerRequest post(String path, Object message) {
        return post(path, ServerJson.TYPE, Bytes.wrap(ServerJson.write(message)));
    }

    public static ServerRequest post(String path, String contentType, Bytes body) {
        return new ServerRequest("POST", path, body::writeTo).header("Content-Type", contentType);
    }

    /** Sends the message as {@link ServerJson}. */
    public static ServerRequest put(String path, Object message) {
        return new ServerRequest("PUT", path, Bytes.wrap(ServerJson.write(message))::writeTo)
                .header("Content-Type", ServerJson.TYPE);
    }

    /** Returns a PUT request whose body is not buffered. */
    public static ServerRequest upload(String path, long lengthBytes, BodyWriter body) {
        var request = new ServerRequest("PUT", path, body);
        request.uploadBytes = lengthBytes;
        return request;
    }

    public ServerRequest header(String name, String value) {
        headers.put(name, value);
        return this;
    }

    /** Sets the deadline for each server. It includes the response body. */
    public ServerRequest within(Duration time) {
        limit = time;
        return this;
    }

    /** Sets the limits for the TCP connection, and for that and the TLS handshake together. */
    public ServerRequest connectingWithin(Duration tcp, Duration handshake) {
        connectLimit = tcp;
        handshakeLimit = handshake;
        return this;
    }

    public ServerRequest acceptingBytes(int max) {
        maxResponseBytes = max;
        return this;
    }
}
