package io.kvorum.kubelet.mirror;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.model.SubjectName;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A read-only OCI registry. It serves this node's images to other nodes. To the local containerd it serves only the images of other
 * nodes, so that a tag never resolves to the local image that containerd is checking for updates.
 */
final class MirrorEndpoint implements Endpoint {
    /** Marks a request from another node, which is not forwarded. */
    static final String FROM_NODE = "Kvorum-Node";

    private static final String DIGEST = "Docker-Content-Digest";
    private static final Pattern RANGE = Pattern.compile("bytes=(\\d{1,15})-(\\d{0,15})");
    private static final List<String> PASSED_ON = List.of("Content-Type", "Content-Length", "Content-Range", DIGEST);
    private static final String NODES = "system:nodes";
    /** This tag changes often, so only the registry can resolve it. */
    private static final String LATEST = "latest";
    /** The read timeout for a response from another node. After a timeout, containerd continues the pull from a different node. */
    private static final Duration LONGEST_SILENCE = Duration.ofSeconds(10);

    private final Predicate<String> isShared;
    private final ImageContent content;
    private final PeerMirrors others;

    /** @param isShared tests whether nodes share the images of a registry */
    MirrorEndpoint(Predicate<String> isShared, ImageContent content, PeerMirrors others) {
        this.isShared = isShared;
        this.content = content;
        this.others = others;
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        if (!isNode(exchange.peerCertificates())) {
            reject(exchange, 403, "DENIED", "only the cluster's nodes may use this registry");
            return;
        }
        if (!List.of("GET", "HEAD").contains(exchange.method())) {
            reject(exchange, 405, "UNSUPPORTED", "this registry is read-only");
            return;
        }
        if (exchange.path().equals("/v2/") || exchange.path().equals("/v2")) {
            exchange.respond(200, "application/json", "{}".getBytes(StandardCharsets.UTF_8));
            return;
        }
        Optional<ImageRequest> request = ImageRequest.parse(
                        exchange.path(), exchange.query().first("ns"))
                .filter(each -> isShared.test(each.registry()))
                .filter(each -> !each.reference().equals(LATEST));
        boolean isAnswered = request.isPresent()
                && (exchange.requestHeaders().first(FROM_NODE).isPresent()
                        ? give(exchange, request.get())
                        : passOn(exchange));
        if (!isAnswered) {
            reject(exchange, 404, "NOT_FOUND", "not found on any node");
        }
    }

    static boolean isNode(List<X509Certificate> chain) {
        return !chain.isEmpty()
                && SubjectName.of(chain.getFirst()).organizations().contains(NODES);
    }

    private boolean give(Exchange exchange, ImageRequest request) throws IOException {
        Optional<ImageContent.Found> found = content.find(request);
        if (found.isPresent()) {
            give(exchange, found.get());
        }
        return found.isPresent();
    }

    static void give(Exchange exchange, ImageContent.Found blob) throws IOException {
        try (InputStream in = Files.newInputStream(blob.file())) {
            long size = Files.size(blob.file());
            Matcher range =
                    RANGE.matcher(exchange.requestHeaders().first("Range").orElse(""));
            boolean isPart = range.matches() && Long.parseLong(range.group(1)) < size;
            long first = isPart ? Long.parseLong(range.group(1)) : 0;
            long last =
                    isPart && !range.group(2).isEmpty() ? Math.min(Long.parseLong(range.group(2)), size - 1) : size - 1;
            exchange.responseHeaders().set("Content-Type", blob.mediaType());
            exchange.responseHeaders().set("Content-Length", Long.toString(last - first + 1));
            exchange.responseHeaders().set(DIGEST, blob.digest());
            if (isPart) {
                exchange.responseHeaders().set("Content-Range", "bytes %d-%d/%d".formatted(first, last, size));
            }
            in.skipNBytes(first);
            send(exchange, isPart ? 206 : 200, in, last - first + 1);
        }
    }

    private boolean passOn(Exchange exchange) throws IOException {
        Optional<HttpResponse<InputStream>> answer = others.get(
                exchange.rawPath(),
                exchange.rawQuery(),
                exchange.method(),
                exchange.requestHeaders().first("Range").orElse(""));
        if (answer.isEmpty()) {
            return false;
        }
        try (InputStream body = new ReadTimeoutStream(answer.get().body(), LONGEST_SILENCE)) {
            if (answer.get().statusCode() / 100 != 2) {
                return false;
            }
            for (String header : PASSED_ON) {
                answer.get()
                        .headers()
                        .firstValue(header)
                        .ifPresent(value -> exchange.responseHeaders().set(header, value));
            }
            send(exchange, answer.get().statusCode(), body, Long.MAX_VALUE);
        }
        return true;
    }

    private static void send(Exchange exchange, int status, InputStream from, long maxBytes) throws IOException {
        try (OutputStream out = exchange.respond(status)) {
            if (!exchange.method().equals("HEAD")) {
                byte[] buffer = new byte[64 << 10];
                long left = maxBytes;
                int length = from.read(buffer, 0, (int) Math.min(buffer.length, left));
                while (length > 0) {
                    out.write(buffer, 0, length);
                    left -= length;
                    length = from.read(buffer, 0, (int) Math.min(buffer.length, left));
                }
            }
        }
    }

    private static void reject(Exchange exchange, int status, String code, String why) throws IOException {
        String body = "{\"errors\":[{\"code\":\"%s\",\"message\":\"%s\"}]}".formatted(code, why);
        exchange.respond(status, "application/json", body.getBytes(StandardCharsets.UTF_8));
    }
}
