package io.kvorum.http.client;

import io.kvorum.model.Bytes;
import java.net.URI;
import java.security.cert.Certificate;
import java.util.List;
import tools.jackson.core.JacksonException;

/**
 * A complete response from a server.
 *
 * @param date the Date header; empty if there is none
 * @param certificates the chain that the server presented
 */
public record ServerResponse(URI url, int status, Bytes body, String date, List<Certificate> certificates) {
    private static final int MAX_MESSAGE_CHARS = 8192;

    /** Returns this response if its status is 2xx. */
    public ServerResponse requireSuccess() throws ServerRequestFailed {
        if (status / 100 != 2) {
            throw new ServerRequestFailed(status, "%s (%d): ".formatted(url, status), message());
        }
        return this;
    }

    public String text() {
        return body.utf8();
    }

    public <T> T read(Class<T> type) throws ServerRequestFailed {
        try {
            return ServerJson.read(body.toByteArray(), type);
        } catch (JacksonException e) {
            throw new ServerRequestFailed("invalid response from " + url.getAuthority(), e);
        }
    }

    /** Returns the message of a Kubernetes Status, or else the start of the body. */
    private String message() {
        String message;
        try {
            message = read(ServerJson.Message.class).message();
        } catch (ServerRequestFailed _) {
            message = "";
        }
        String text = (message.isEmpty() ? text() : message).strip();
        return text.isEmpty() ? "status " + status : text.substring(0, Math.min(text.length(), MAX_MESSAGE_CHARS));
    }
}
