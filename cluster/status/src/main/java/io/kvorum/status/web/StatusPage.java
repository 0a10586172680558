package io.kvorum.status.web;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.http.LocalCall;
import io.kvorum.http.client.ServerJson;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.status.ClusterStatus;
import io.kvorum.status.monitor.HealthHistory;
import io.kvorum.status.web.Grants.Issued;
import io.kvorum.supervisor.RequestRejected;
import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.ServerComponent;
import java.io.IOException;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The routes of the status page, and the task that samples its charts. Thread-safe. */
public final class StatusPage implements ServerComponent {
    /** The page's path, and the non-resource URL that a viewer must be allowed to get. */
    public static final String PATH = "/v1-k3s/status-page";

    static final String USER_AGENT = "kvorum-status-page";

    private static final Logger LOG = LoggerFactory.getLogger(StatusPage.class);

    /**
     * The sources of the page's data.
     *
     * @param supervisor calls {@code api} as an administrator
     */
    public record Sources(
            Endpoint api,
            LocalCall supervisor,
            Supplier<ClusterStatus> status,
            HealthHistory changes,
            Sampler sampler) {}

    /** The state that exists only after the first request. */
    private record Handlers(Sessions sessions, PageData data) {}

    private final URI server;
    private final Sources sources;
    private final InstantSource clock;
    private final History history = new History();
    private final BackgroundTask sampling = BackgroundTask.named("status-page-sampler")
            .after(History.INTERVAL)
            .every(History.INTERVAL)
            .build(this::sample);
    private volatile @Nullable Handlers handlers;

    /** @param server this server's own URL; a link works only on the server that issued it */
    public StatusPage(URI server, Sources sources, InstantSource clock) {
        this.server = server;
        this.sources = sources;
        this.clock = clock;
    }

    @Override
    public String name() {
        return "status page";
    }

    @Override
    public void start() {
        sampling.start();
    }

    @Override
    public List<Route> routes() {
        return List.of(
                route(PATH, List.of("GET", "HEAD"), PageDocument::send),
                route(PATH + "/data", List.of("GET"), this::data),
                route(PATH + "/session", List.of("POST", "DELETE"), this::session),
                route("/v1-k3s/status-link", List.of("POST"), this::link));
    }

    @Override
    public void close() {
        sampling.close();
        Handlers active = handlers;
        if (active != null) {
            active.data().cancel();
        }
    }

    /**
     * Creates a route whose handler authenticates users as the API server does, because the supervisor cannot authenticate them that
     * way.
     */
    private static Route route(String path, List<String> methods, Endpoint handler) {
        return Route.of(path, methods, Route.Access.ANYBODY, exchange -> handle(handler, exchange));
    }

    private static void handle(Endpoint handler, Exchange exchange) throws IOException {
        exchange.responseHeaders()
                .set("Cache-Control", "no-store")
                .set("Referrer-Policy", "no-referrer")
                .set("X-Content-Type-Options", "nosniff")
                .set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'");
        try {
            handler.handle(exchange);
        } catch (RequestRejected rejection) {
            reject(exchange, rejection.status(), rejection.getMessage());
        } catch (IOException e) {
            if (exchange.isCommitted()) {
                throw e;
            }
            LOG.atWarn().addKeyValue("reason", e.getMessage()).log("failed to serve the status page");
            reject(exchange, 503, "the server failed to process the request; see its log");
        }
    }

    private void link(Exchange exchange) throws IOException {
        Issued code = handlers().sessions().createLink(exchange);
        ServerJson.respond(
                exchange, 200, expiring(code.expires()).put("url", server + PATH + "#code=" + code.secret()));
    }

    private void session(Exchange exchange) throws IOException {
        if (exchange.method().equals("DELETE")) {
            handlers().sessions().close(exchange);
            exchange.respond(204).close();
        } else {
            Issued session = handlers().sessions().open(exchange);
            ServerJson.respond(exchange, 200, expiring(session.expires()).put("session", session.secret()));
        }
    }

    private void data(Exchange exchange) throws IOException {
        ObjectNode data = handlers().data().read(handlers().sessions().requireViewer(exchange));
        ServerJson.respond(exchange, 200, data.put("now", clock.millis()).set("history", history.json()));
    }

    private synchronized Handlers handlers() {
        Handlers active = handlers;
        if (active == null) {
            var access = new AccessControl(sources.api(), sources.supervisor());
            active = new Handlers(
                    new Sessions(access, clock, new SecureRandom()),
                    new PageData(
                            access,
                            sources.status(),
                            sources.changes(),
                            new ProblemScanner(sources.supervisor(), clock)));
            handlers = active;
        }
        return active;
    }

    private void sample() {
        Handlers active = handlers;
        if (active != null) {
            active.sessions().removeExpired();
        }
        history.add(sources.sampler().sample());
    }

    private static ObjectNode expiring(Instant expires) {
        return JsonMapper.shared()
                .createObjectNode()
                .put("expires", expires.truncatedTo(ChronoUnit.SECONDS).toString());
    }

    private static void reject(Exchange exchange, int code, @Nullable String message) throws IOException {
        if (code == 401) {
            exchange.responseHeaders().set("WWW-Authenticate", "Bearer");
        }
        ObjectNode status =
                JsonMapper.shared().createObjectNode().put("kind", "Status").put("apiVersion", "v1");
        ServerJson.respond(
                exchange,
                code,
                status.put("status", "Failure").put("message", message).put("code", code));
    }
}
