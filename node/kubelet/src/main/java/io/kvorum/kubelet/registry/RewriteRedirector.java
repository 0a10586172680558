package io.kvorum.kubelet.registry;

import io.kvorum.http.Exchange;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.PlainHttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@code rewrite} rules for containerd, which has none. containerd asks this listener instead of the mirror, and is redirected to
 * the rewritten name, so neither credentials nor images pass through it. One owner starts and closes it.
 */
public final class RewriteRedirector implements AutoCloseable {
    /** A privileged port, so that no user of the host can take it while the node is stopped. */
    private static final int PORT = 254;

    private static final String HOST = "127.0.0.1";
    private static final Pattern PATH =
            Pattern.compile("/(\\d{1,4})/(\\d{1,4})/([\\w./-]+)(/(?:manifests|blobs|referrers)/[\\w.:-]+)");

    private final Registries registries;
    private @Nullable PlainHttpServer server;

    public RewriteRedirector(Registries registries) {
        this.registries = registries;
    }

    /** Returns the URL that stands for a mirror of a registry with rules. */
    static URI url(Registries registries, String registry, URI mirror) {
        int index = Objects.requireNonNull(registries.mirrors().get(registry)).indexOf(mirror);
        return URI.create("http://%s:%d/%d/%d"
                .formatted(HOST, PORT, registries.rewrites().headMap(registry).size(), index));
    }

    /** Listens only if there are rules. */
    public void start() {
        if (!registries.rewrites().isEmpty()) {
            server = new PlainHttpServer(HttpConfig.listeningOn(new InetSocketAddress(HOST, PORT)), this::redirect);
            server.start();
        }
    }

    private void redirect(Exchange exchange) throws IOException {
        Optional<String> target = target(exchange.rawPath());
        target.ifPresent(url -> exchange.responseHeaders()
                .set("Location", exchange.rawQuery().isEmpty() ? url : url + "?" + exchange.rawQuery()));
        exchange.respond(target.isPresent() ? 307 : 404).close();
    }

    Optional<String> target(String path) {
        Matcher request = PATH.matcher(path);
        if (!request.matches()) {
            return Optional.empty();
        }
        return registries.rewrites().entrySet().stream()
                .skip(Integer.parseInt(request.group(1)))
                .limit(1)
                .flatMap(rewrite -> registries.mirrors().getOrDefault(rewrite.getKey(), List.of()).stream()
                        .skip(Integer.parseInt(request.group(2)))
                        .map(mirror -> new MirrorRewrite(rewrite.getValue()
                                                .apply(request.group(3))
                                                .replaceFirst("^/+", ""))
                                        .urlAt(mirror)
                                + request.group(4)))
                .findFirst();
    }

    @Override
    public void close() {
        if (server != null) {
            server.close();
        }
    }
}
