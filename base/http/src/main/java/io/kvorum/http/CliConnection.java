package io.kvorum.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;

/**
 * Opens an {@code HttpURLConnection} from a CLI command to the local server, bypassing any proxy. Loading the newer HTTP client would
 * take longer than the request. Stateless.
 */
public final class CliConnection {
    private CliConnection() {}

    /** Creates a connection to the address without connecting it. */
    public static HttpURLConnection to(URI address, SSLContext tls, Duration connectLimit, Duration answerLimit)
            throws IOException {
        HttpsURLConnection.setDefaultSSLSocketFactory(new DeferredSocketFactory());
        var connection = (HttpURLConnection) address.toURL().openConnection(Proxy.NO_PROXY);
        if (connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(tls.getSocketFactory());
        }
        connection.setConnectTimeout((int) connectLimit.toMillis());
        connection.setReadTimeout((int) answerLimit.toMillis());
        return connection;
    }

    /** Returns the response body, also for an error status. */
    public static InputStream answer(HttpURLConnection connection) throws IOException {
        InputStream body =
                connection.getResponseCode() < 400 ? connection.getInputStream() : connection.getErrorStream();
        return body == null ? InputStream.nullInputStream() : body;
    }
}
