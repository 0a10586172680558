package io.kvorum.restic;

import io.kvorum.http.CliConnection;
import io.kvorum.http.Exchange;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Requests to one backup route of a server. A rejection is a {@link BackupFailed}. Thread-safe.
 *
 * @param url the route with at least one query parameter
 * @param sockets one instance for many calls, because connections are reused only with the same instance
 */
public record ServerCall(String url, SSLSocketFactory sockets) {
    /** Not 404, with which an earlier release responds to all these routes. */
    static final int NO_FILE = 410;

    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(5);
    private static final Duration RESPONSE_LIMIT = Duration.ofMinutes(3);
    /** The response to an upload waits for the bandwidth limit. */
    private static final Duration UPLOAD_LIMIT = Duration.ofMinutes(30);

    private static final int MAX_JSON_BYTES = 16 << 20;

    public ServerCall with(String parameter, Object value) {
        return new ServerCall(
                url + "&" + parameter + "=" + URLEncoder.encode(value.toString(), StandardCharsets.UTF_8), sockets);
    }

    public <T> T get(Class<T> type) throws IOException {
        try (InputStream body = response(open(RESPONSE_LIMIT))) {
            return JsonMapper.shared().readValue(body.readNBytes(MAX_JSON_BYTES), type);
        } catch (JacksonException e) {
            throw new IOException("the server's response is incomplete", e);
        }
    }

    public void put(Object document) throws IOException {
        byte[] bytes = JsonMapper.shared().writeValueAsBytes(document);
        upload(bytes.length, new ByteArrayInputStream(bytes));
    }

    /** Sends the response that {@link #get} reads. */
    public static void respond(Exchange exchange, Object document) throws IOException {
        exchange.respond(200, "application/json", JsonMapper.shared().writeValueAsBytes(document));
    }

    public void download(RepositoryFiles.Sink sink) throws IOException {
        HttpsURLConnection connection = open(RESPONSE_LIMIT);
        try (InputStream body = response(connection)) {
            sink.accept(connection.getContentLengthLong(), body);
        }
    }

    void upload(long length, InputStream content) throws IOException {
        HttpsURLConnection connection = open(UPLOAD_LIMIT);
        connection.setRequestMethod("PUT");
        connection.setDoOutput(true);
        connection.setFixedLengthStreamingMode(length);
        try (OutputStream out = connection.getOutputStream()) {
            RepositoryFiles.copy(content, out, length);
        }
        try (InputStream body = response(connection)) {
            body.transferTo(OutputStream.nullOutputStream());
        }
    }

    private HttpsURLConnection open(Duration limit) throws IOException {
        var connection = (HttpsURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
        connection.setSSLSocketFactory(sockets);
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout((int) CONNECT_LIMIT.toMillis());
        connection.setReadTimeout((int) limit.toMillis());
        return connection;
    }

    private static InputStream response(HttpsURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        if (status == 200) {
            return connection.getInputStream();
        }
        String message;
        try (InputStream body = CliConnection.answer(connection)) {
            message = JsonMapper.shared()
                    .readTree(body.readNBytes(8192))
                    .path("message")
                    .asString("status " + status);
        } catch (JacksonException _) {
            message = "status " + status;
        }
        if (status == NO_FILE) {
            throw new NoSuchFileException(message);
        }
        if (status >= 500 || status == 429) {
            throw new IOException(message);
        }
        throw new BackupFailed(message);
    }
}
