package io.kvorum.testkit.run;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** The server of default clients while there is no test cluster. It rejects each request with an explanation, until the JVM exits. */
final class RejectingServer {

    private static final String NO_DEFINITIONS = """
            {"kind": "CustomResourceDefinitionList", "apiVersion": "apiextensions.k8s.io/v1", "metadata": {"resourceVersion": "1"}, "items": []}""";

    private RejectingServer() {}

    /** Returns the URL. */
    static String start() {
        try {
            HttpServer server =
                    HttpServer.create(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), 0);
            server.createContext("/", RejectingServer::reject);
            var starter = new Thread(server::start, "kvorum-rejecting-server");
            starter.setDaemon(true); // the server's own thread inherits this
            starter.start();
            return "http://127.0.0.1:" + server.getAddress().getPort();
        } catch (IOException e) {
            throw new UncheckedIOException("failed to listen on 127.0.0.1", e);
        }
    }

    /** A deletion gets status 404 and a list of CRDs is empty, so that an extension that cleans up after the last cluster has ended finds nothing to do. */
    private static void reject(HttpExchange exchange) throws IOException {
        try (exchange) {
            boolean listsDefinitions = exchange.getRequestMethod().equals("GET")
                    && exchange.getRequestURI().getPath().endsWith("/customresourcedefinitions");
            int code = listsDefinitions ? 200 : exchange.getRequestMethod().equals("DELETE") ? 404 : 403;
            byte[] body = listsDefinitions
                    ? NO_DEFINITIONS.getBytes(StandardCharsets.UTF_8)
                    : String.format(Locale.ROOT, """
            {"kind": "Status", "apiVersion": "v1", "status": "Failure", "code": %d, "message": "kvorum-testkit rejected this request \
            to protect your own cluster. The client was created while there was no test cluster (with PER_TEST: outside a test method), \
            or KUBERNETES_MASTER is set. To use a real cluster in classes without @KvorumTest, set -Dkvorum.isolation=class"}""", code).getBytes(StandardCharsets.UTF_8);
            exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(code, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
