package io.kvorum.status.web;

import io.kvorum.http.Exchange;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;

/**
 * Serves the HTML document, which contains no cluster data. Its script and style are inline and allowed by their hashes, because
 * {@code 'self'} would also allow content that the API server proxies from pods. Stateless.
 */
final class PageDocument {
    private PageDocument() {}

    static void send(Exchange exchange) throws IOException {
        String script = resource("page.js");
        String style = resource("page.css");
        String html = resource("page.html")
                .replace("<style></style>", "<style>" + style + "</style>")
                .replace("<script type=\"module\"></script>", "<script type=\"module\">" + script + "</script>");
        exchange.responseHeaders()
                .set("Content-Security-Policy", policy(script, style))
                .set("Cross-Origin-Opener-Policy", "same-origin");
        exchange.respond(200, "text/html; charset=utf-8", html.getBytes(StandardCharsets.UTF_8));
    }

    private static String policy(String script, String style) {
        return String.join(
                "; ",
                "default-src 'none'",
                "script-src '" + hash(script) + "'",
                "style-src '" + hash(style) + "'",
                "connect-src 'self'",
                "img-src data:",
                "base-uri 'none'",
                "form-action 'none'",
                "frame-ancestors 'none'",
                "require-trusted-types-for 'script'",
                "trusted-types 'none'");
    }

    private static String resource(String name) throws IOException {
        try (InputStream in = PageDocument.class.getResourceAsStream(name)) {
            if (in == null) {
                throw new IOException("the resource %s is missing".formatted(name));
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String hash(String source) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(source.getBytes(StandardCharsets.UTF_8));
            return "sha256-" + Base64.getEncoder().encodeToString(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
