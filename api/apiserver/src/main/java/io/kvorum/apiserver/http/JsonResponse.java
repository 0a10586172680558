package io.kvorum.apiserver.http;

import io.kvorum.http.Exchange;
import java.io.IOException;
import java.io.OutputStream;

/** Sends compact JSON with a final newline, as upstream's encoder does. Thread-safe. */
public final class JsonResponse {
    private JsonResponse() {}

    public static void send(Exchange exchange, int code, String contentType, byte[] json) throws IOException {
        exchange.responseHeaders().set("Content-Type", contentType);
        exchange.responseHeaders().set("Content-Length", Integer.toString(json.length + 1));
        try (OutputStream out = exchange.respond(code)) {
            if (!exchange.method().equals("HEAD")) {
                out.write(json);
                out.write('\n');
            }
        }
    }
}
